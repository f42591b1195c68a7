// Calls in the queues for the memory of answers. A call leaves its queue when the client goes, and
// fails when it has waited too long.
#pragma once

#include <cstddef>

#include "server/http/response_budget.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

using http::ResponseBudget;

// Calls `begin` with so many bytes, at once if there is room and nobody waits, else in turn.
// Requires: `call` has no other use for on_cancelled until then.
void reserve_capacity(ResponseBudget& budget, ResponseBudget::Queue queue, const CallPtr& call,
                      std::size_t bytes, ResponseBudget::Begin begin);
// The same, but never at once.
void wait_for_capacity(ResponseBudget& budget, ResponseBudget::Queue queue, const CallPtr& call,
                       std::size_t bytes, ResponseBudget::Begin begin);

}  // namespace quorate::v3
