#include "server/membership/rollout.h"

#include <algorithm>
#include <cstddef>

namespace quorate::membership {
namespace {

bool is_linked(const VoterLink& voter) {
  return voter.responds && voter.dials_me && voter.is_fit;
}

bool is_one_way(const VoterLink& voter) {
  return voter.responds != voter.dials_me;
}

bool takes_clients(const VoterLink& voter) {
  return is_linked(voter) && !voter.is_held;
}

std::string fault_of(const VoterLink& voter) {
  if (!voter.responds) {
    return voter.dials_me ? "this member cannot dial " + voter.name
                          : voter.name + " is unreachable";
  }
  return voter.name + (voter.dials_me ? " is not ready" : " cannot dial this member");
}

}  // namespace

std::string why_hold_rollout(std::span<const VoterLink> others) {
  const std::size_t voters = others.size() + 1;
  const std::size_t quorum = voters / 2 + 1;
  const auto linked = 1 + static_cast<std::size_t>(std::ranges::count_if(others, is_linked));
  if (linked >= std::min(voters, quorum + 1) && std::ranges::none_of(others, is_one_way)) return {};
  if (linked >= quorum && std::ranges::none_of(others, takes_clients)) return {};
  std::string reason;
  for (const VoterLink& voter : others) {
    if (!is_linked(voter)) reason += (reason.empty() ? "" : "; ") + fault_of(voter);
  }
  return reason;
}

}  // namespace quorate::membership
