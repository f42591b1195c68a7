// Calls in the queues for the memory of answers. A call leaves its queue when the client goes, and
// fails when it has waited too long.
#pragma once

#include <cstddef>

#include "server/api/rpc/call.h"
#include "server/http/answer_room.h"

namespace quorate::api {

using http::AnswerRoom;

// Calls `begin` with so many bytes, at once if there is room and nobody waits, else in turn.
// Requires: `call` has no other use for on_cancelled until then.
void enter_room(AnswerRoom& room, AnswerRoom::Queue queue, const CallPtr& call, std::size_t bytes,
                AnswerRoom::Begin begin);
// The same, but never at once.
void wait_for_room(AnswerRoom& room, AnswerRoom::Queue queue, const CallPtr& call,
                   std::size_t bytes, AnswerRoom::Begin begin);

}  // namespace quorate::api
