// Queues calls for the response budget. A call leaves its queue when the client goes, and fails
// when it has waited too long.
#pragma once

#include <cstddef>

#include "server/http/response_budget.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

using http::ResponseBudget;

// Clients send a request again after "too many requests". So a call whose write is applied fails
// with "request timed out" instead, which leaves the outcome open.
enum class CallEffect : std::uint8_t { none, applied };

// Calls `begin` with a share of `bytes`: at once if the budget has capacity and no call waits,
// otherwise from the queue.
// Requires: `call` has no other use for on_cancelled until then.
void reserve_capacity(ResponseBudget& budget, const CallPtr& call, std::size_t bytes,
                      ResponseBudget::Begin begin, CallEffect effect = CallEffect::none);
// Like reserve_capacity(), but always queues the call.
void wait_for_capacity(ResponseBudget& budget, const CallPtr& call, std::size_t bytes,
                       ResponseBudget::Begin begin, CallEffect effect = CallEffect::none);
// Grows the share of the call's response. Only gRPC may overdraw, because a conversion to JSON
// needs several times the memory.
[[nodiscard]] bool grow_share(ResponseBudget::Share& share, const Call& call, std::size_t bytes);

}  // namespace quorate::v3
