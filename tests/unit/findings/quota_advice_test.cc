// What `status` says about a learner with a small quota depends on which members run etcd.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "common/findings/member_advice.h"
#include "common/findings/space_advice.h"

namespace quorate::findings {
namespace {

enum class Server : bool { etcd, quorate };

ClusterState with_small_learner(Server of_leader, Server of_learner) {
  MemberState leader{.id = 1, .name = "a", .responds = true};
  leader.size = leader.size_in_use = 100;
  MemberState learner = leader;
  leader.is_quorate = of_leader == Server::quorate;
  leader.is_leader = true;
  leader.quota = 1000;
  learner.id = 2;
  learner.name = "b";
  learner.is_quorate = of_learner == Server::quorate;
  learner.is_learner = true;
  learner.quota = 50;
  ClusterState state;
  state.members = {leader, learner};
  return state;
}

TEST_CASE("a promotion waits for the quota only if the leader and the learner run Quorate") {
  const auto waits = [](Server leader, Server learner) {
    const ClusterState state = with_small_learner(leader, learner);
    return promotion_advice(state, state.members[1]).starts_with("The leader does not promote");
  };
  CHECK(waits(Server::quorate, Server::quorate));
  CHECK(!waits(Server::etcd, Server::quorate));
  CHECK(!waits(Server::quorate, Server::etcd));
}

TEST_CASE("the small quota of a learner of etcd endangers the whole cluster") {
  const ClusterState state = with_small_learner(Server::quorate, Server::etcd);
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
