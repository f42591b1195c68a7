// A restore can keep the cluster's id, and clients remember the cluster's counters. Patroni takes a
// member with a lower term for a stale one, and stays locked out. So a restored cluster's first
// term comes from the clock: it is the number of seconds since 2026. A cluster holds fewer than one
// election a second, so each restore begins above the terms of all earlier ones.
//
// The term thus also dates the restore, for clients, and for members that restart or join later.
// --force-new-cluster can lose writes too, so it counts as a restore if it removes a voter.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "common/clock.h"
#include "common/id.h"

namespace quorate {

inline constexpr std::chrono::sys_days kTermEpoch{std::chrono::year{2026} / 1 / 1};

// 0 if the clock shows an earlier year.
[[nodiscard]] inline Term restored_term_at(Clock::Wall now) {
  // Some clients keep the term in a signed 32-bit number. Later elections must fit too.
  constexpr std::int64_t kTermMax = 2'000'000'000;
  const std::int64_t seconds = (std::chrono::floor<std::chrono::seconds>(now) - kTermEpoch).count();
  return Term{static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, kTermMax))};
}

// When a cluster in this term was restored, plus a second for each election since. Nothing for a
// small term, which elections alone reach, or for one that is far ahead of the clock.
[[nodiscard]] inline std::optional<Clock::Wall> restore_time_of(Term term, Clock::Wall now) {
  constexpr Term kElectedTermMax{100'000};
  constexpr std::chrono::hours kClockErrorMax{1};
  if (term <= kElectedTermMax || term > restored_term_at(now + kClockErrorMax)) return {};
  return kTermEpoch + std::chrono::seconds{static_cast<std::int64_t>(term.value())};
}

// True if a cluster in this term began with a restore less than a day ago.
[[nodiscard]] inline bool is_recently_restored(Term term, Clock::Wall now) {
  const std::optional<Clock::Wall> restored = restore_time_of(term, now);
  return restored && *restored > now - std::chrono::days{1};
}

}  // namespace quorate
