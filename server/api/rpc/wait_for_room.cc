#include "server/api/rpc/wait_for_room.h"

#include <memory>
#include <utility>

#include "server/replica/errors.h"

namespace quorate::api {

void enter_room(AnswerRoom& room, AnswerRoom::Queue queue, const CallPtr& call, std::size_t bytes,
                AnswerRoom::Begin begin) {
  if (auto share = room.take(queue, bytes)) return begin(*std::move(share));
  wait_for_room(room, queue, call, bytes, std::move(begin));
}

void wait_for_room(AnswerRoom& room, AnswerRoom::Queue queue, const CallPtr& call,
                   std::size_t bytes, AnswerRoom::Begin begin) {
  // Shared only because std::function must be able to copy it.
  std::shared_ptr place = room.wait(
      queue, bytes,
      [call, begin = std::move(begin)](AnswerRoom::Share share) mutable {
        call->on_cancelled(nullptr);
        begin(std::move(share));
      },
      [call] { call->end(replica::too_many_requests()); });
  // The place lasts as long as this callback does.
  call->on_cancelled([place = std::move(place)] {});
}

}  // namespace quorate::api
