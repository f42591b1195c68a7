// When a learner's quota is too small for a vote: for the leader, `status` and `member replace`.
#pragma once

#include <cstdint>

namespace quorate {

// True if the data fits the leader's quota, but not the learner's. As a voter, that learner would
// raise NOSPACE at its first put. Equal quotas never count, so a full cluster can replace a member.
// A quota of 0 or less means no limit.
[[nodiscard]] inline bool is_quota_too_small(std::int64_t data_bytes, std::int64_t learner_quota,
                                             std::int64_t leader_quota) {
  const auto fits = [data_bytes](std::int64_t quota) { return quota <= 0 || data_bytes < quota; };
  return fits(leader_quota) && !fits(learner_quota);
}

}  // namespace quorate
