#include "server/v3/rpc/wait_for_capacity.h"

#include <doctest/doctest.h>

#include "tests/unit/v3/recorded_call.h"

namespace quorate::v3 {

TEST_CASE("a call whose write is applied times out, so that its client does not repeat it") {
  const auto error_after_wait = [](CallEffect effect) {
    net::TimerWheel timers;
    ResponseBudget budget{std::size_t{1} << 20, std::chrono::seconds{1}, timers};
    const test::RecordedCallPtr call{new test::RecordedCall{CallContext{}}};
    const auto taken = budget.charge(budget.awaited_bytes_max());
    reserve_capacity(
        budget, call, budget.awaited_bytes_max(), [](ResponseBudget::Share) {}, effect);
    timers.advance(std::chrono::seconds{2} / net::TimerWheel::kTick);
    return call->error.value().message;
  };
  CHECK(error_after_wait(CallEffect::none) == "etcdserver: too many requests");
  CHECK(error_after_wait(CallEffect::applied) == "etcdserver: request timed out");
}

}  // namespace quorate::v3
