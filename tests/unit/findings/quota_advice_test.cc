// What `status` says about a learner with a small quota depends on the members' releases.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/findings/member_advice.h"
#include "common/findings/space_advice.h"

namespace quorate::findings {
namespace {

ClusterState with_small_learner(const char* leader_version, const char* learner_version) {
  MemberState leader{.id = 1, .name = "a", .responds = true, .is_quorate = true};
  leader.size_in_use = 100;
  MemberState learner = leader;
  leader.version = leader_version;
  leader.is_leader = true;
  leader.quota = 1000;
  learner.id = 2;
  learner.name = "b";
  learner.version = learner_version;
  learner.is_learner = true;
  learner.quota = 50;
  ClusterState state;
  state.members = {leader, learner};
  return state;
}

TEST_CASE("a promotion waits for the quota only if the leader and the learner are 0.9 or later") {
  const auto waits = [](const char* leader, const char* learner) {
    const ClusterState state = with_small_learner(leader, learner);
    return promotion_advice(state, state.members[1]).starts_with("The leader does not promote");
  };
  CHECK(waits("0.9.0+ec4945e", "0.9.0"));
  CHECK(waits("1.0.0", "0.10.0"));
  CHECK(!waits("0.8.0", "0.9.0"));
  CHECK(!waits("0.9.0", "0.8.0+ec4945e"));
}

TEST_CASE("the small quota of a learner before 0.9 endangers the whole cluster") {
  const ClusterState state = with_small_learner("0.9.0", "0.8.0");
  std::vector<Finding> findings;
  add_space_findings(state, findings);
  CHECK(findings.empty());
  CHECK(fullest_of(state) == &state.members[1]);
  CHECK(nearly_full_advice(state, state.members[1])
            .value_or("")
            .starts_with("Restart b with --quota-backend-bytes=1000"));
}

}  // namespace
}  // namespace quorate::findings
