#include "common/health.h"

#include <algorithm>

namespace quorate {

bool can_lose_member(std::span<const VoterLink> others, DiskState own_disk) {
  const auto is_one_way = [](const VoterLink& voter) { return voter.responds != voter.dials_me; };
  const auto quorum = (std::ssize(others) + 1) / 2 + 1;
  const auto healthy = std::ranges::count_if(others, &VoterLink::is_healthy) +
                       (own_disk == DiskState::writable ? 1 : 0);
  return healthy > quorum && std::ranges::none_of(others, is_one_way);
}

}  // namespace quorate
