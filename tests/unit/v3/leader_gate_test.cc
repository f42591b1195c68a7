#include "server/v3/rpc/leader_gate.h"

#include <doctest/doctest.h>

#include "tests/unit/v3/recorded_call.h"

using namespace quorate;
using namespace quorate::v3;
using namespace quorate::test;

TEST_CASE("calls beyond the limit wait for their turn, and a call that has ended loses it") {
  LeaderGate gate;
  gate.set_limit(2);
  std::string asked;
  std::vector<RecordedCallPtr> calls;
  for (const char name : {'a', 'b', 'c', 'd', 'e'}) {
    gate.enter(calls.emplace_back(new RecordedCall{{}}), [&asked, name] { asked += name; });
  }
  CHECK(asked == "ab");
  calls[2]->end({Code::cancelled, "gone"});
  gate.leave();
  CHECK(asked == "abd");
  gate.fail_waiting({Code::unavailable, "no leader"});
  gate.leave();
  CHECK(asked == "abd");
  CHECK_FALSE(calls[4]->is_open());
}
