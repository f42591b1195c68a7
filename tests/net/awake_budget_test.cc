#include "server/net/loop/awake_budget.h"

#include <doctest/doctest.h>

namespace quorate::net {
using namespace std::chrono_literals;

TEST_CASE("a loop stays awake only for time that it has earned, and saves up a millisecond") {
  AwakeBudget budget;
  const Clock::Steady now{1h};
  CHECK((budget.allowance() == 0us));
  budget.earn(1s, now);
  CHECK((budget.allowance() == 300us));
  budget.spend(now, now + 900us);
  CHECK((budget.allowance() == 100us));
  budget.spend(now + 1ms, now + 2ms);
  CHECK((budget.allowance() == 0us));
  budget.earn(50us, now + 2ms);
  CHECK((budget.allowance() == 50us));
}

TEST_CASE("a loop that lost its processor to a busy program sleeps in its pauses for a while") {
  AwakeBudget budget;
  const Clock::Steady now{1h};
  budget.spend(now - 4ms, now);
  budget.earn(50us, now + 119ms);
  CHECK((budget.allowance() == 0us));
  budget.earn(50us, now + 120ms);
  CHECK((budget.allowance() == 50us));

  budget.spend(now + 1s, now + 1h);  // the process was stopped
  budget.earn(70us, now + 1h + 1s);
  CHECK((budget.allowance() == 70us));
}

}  // namespace quorate::net
