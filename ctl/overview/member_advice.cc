#include "ctl/overview/member_advice.h"

#include <algorithm>

#include "server/membership/reconfiguration.h"

namespace quorate::ctl::overview {

std::string promotion_advice(const ClusterState& state, const MemberState& learner) {
  const auto leader = std::ranges::find(state.members, true, &MemberState::is_leader);
  if (leader != state.members.end() &&
      membership::is_quota_too_small(learner.charged(), learner.quota, leader->quota)) {
    return "The leader does not promote it while the data exceeds its --quota-backend-bytes.";
  }
  return "The leader promotes it once it has kept up for a few seconds.";
}

}  // namespace quorate::ctl::overview
