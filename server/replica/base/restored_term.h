// A restore can keep the cluster's id, and clients remember the cluster's counters. Patroni takes a
// member with a lower term for a stale one, and stays locked out. So a restored cluster's first
// term comes from the clock: it is the number of seconds since 2026. A cluster holds fewer than one
// election a second, so each restore begins above the terms of all earlier ones.
//
// The term thus also dates the restore, for members that restart or join later.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "common/clock.h"
#include "common/id.h"

namespace quorate::replica {

// 0 if the clock shows an earlier year.
[[nodiscard]] inline Term restored_term_at(Clock::Wall now) {
  constexpr std::chrono::sys_days kEpoch{std::chrono::year{2026} / 1 / 1};
  // Some clients keep the term in a signed 32-bit number. Later elections must fit too.
  constexpr std::int64_t kTermMax = 2'000'000'000;
  const std::int64_t seconds = (std::chrono::floor<std::chrono::seconds>(now) - kEpoch).count();
  return Term{static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, kTermMax))};
}

// True if a cluster in this term began with a restore less than a day ago.
[[nodiscard]] inline bool is_recently_restored(Term term, Clock::Wall now) {
  const Term day_ago = restored_term_at(now - std::chrono::days{1});
  return day_ago != Term{} && term > day_ago;
}

}  // namespace quorate::replica
