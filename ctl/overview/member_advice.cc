#include "ctl/overview/member_advice.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/overview/redundancy.h"
#include "ctl/overview/screen.h"
#include "server/membership/reconfiguration.h"

namespace quorate::ctl::overview {

std::string promotion_advice(const ClusterState& state, const MemberState& learner) {
  const auto leader = std::ranges::find(state.members, true, &MemberState::is_leader);
  if (leader != state.members.end() &&
      membership::is_quota_too_small(learner.charged(), learner.quota, leader->quota)) {
    return "The leader does not promote it while the data exceeds its --quota-backend-bytes.";
  }
  std::vector<std::string> names;
  std::vector<std::string> removals;
  for (const MemberState& member : state.members) {
    if (member.is_learner || !is_missing(member)) continue;
    names.push_back(shown(member.name));
    removals.push_back(fmt::format("`quoratectl member remove {:x}`", member.id));
  }
  // One more voter raises only the quorum of an odd number, so any one removal ends the wait.
  if (names.empty() ||
      std::ranges::count(state.members, false, &MemberState::is_learner) % 2 == 0) {
    return "The leader promotes it once it has kept up for a few seconds.";
  }
  return fmt::format(
      "The leader does not promote it while a voter is unreachable. Start {}, or run {}.",
      fmt::join(names, " and "), fmt::join(removals, " or "));
}

}  // namespace quorate::ctl::overview
