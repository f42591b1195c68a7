#include "common/findings/member_advice.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/findings/redundancy.h"
#include "common/small_quota.h"
#include "common/text/shown.h"

namespace quorate::findings {

std::string promotion_advice(const ClusterState& state, const MemberState& learner) {
  const auto leader = std::ranges::find(state.members, true, &MemberState::is_leader);
  if (leader != state.members.end() && leader->is_firsthand() && leader->is_quorate &&
      learner.is_quorate && is_quota_too_small(learner.charged(), learner.quota, leader->quota)) {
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

std::string undialed_leader_advice(const MemberState& leader, const MemberState& follower) {
  return fmt::format(
      " Either nobody can dial {0}, or {1} can dial nobody, as with broken DNS. Lease renewals at "
      "{1} fail while {0} leads, so run `quoratectl move-leader {2:x}`.",
      shown(leader.name), shown(follower.name), follower.id);
}

}  // namespace quorate::findings
