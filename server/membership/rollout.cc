#include "server/membership/rollout.h"

#include <algorithm>
#include <cstddef>

namespace quorate::membership {
namespace {

bool takes_clients(const VoterLink& voter) {
  return voter.is_linked() && !voter.is_held;
}

std::string fault_of(const VoterLink& voter) {
  if (!voter.responds) {
    return voter.dials_me ? "this member cannot dial " + voter.name
                          : voter.name + " is unreachable";
  }
  if (!voter.dials_me) return voter.name + " cannot dial this member";
  return voter.name + (voter.is_fit ? " has a full or stalled disk" : " is not ready");
}

}  // namespace

std::string why_hold_rollout(std::span<const VoterLink> others, DiskState own_disk) {
  const std::size_t voters = others.size() + 1;
  const auto linked =
      1 + static_cast<std::size_t>(std::ranges::count_if(others, &VoterLink::is_linked));
  if (voters < 3 ? linked == voters : can_lose_member(others, own_disk)) return {};
  if (linked > voters / 2 && std::ranges::none_of(others, takes_clients)) return {};
  std::string reason =
      own_disk == DiskState::writable ? "" : "this member has a full or stalled disk";
  for (const VoterLink& voter : others) {
    if (!voter.is_healthy()) reason += (reason.empty() ? "" : "; ") + fault_of(voter);
  }
  return reason;
}

}  // namespace quorate::membership
