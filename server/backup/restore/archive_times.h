// Finds a time in the backups of a history, although a clock may have been wrong. The rule is the
// server's (mvcc/times/time_search.h).
//
// An archive may have hundreds of gigabytes, so the search reads only the segments in which the
// clock passes the time or goes back, and their neighbours. It finds them by the names of a
// bucket's objects, or by the first block of each file.
#pragma once

#include <algorithm>
#include <string>

#include "server/backup/restore/restore_plan.h"

namespace quorate::backup {

// NTP and leap seconds set a clock back by less, and a block may be dated this much too late
// (block_times.cc). The clocks of two members may differ by kLongSilence.
inline constexpr std::chrono::seconds kSmallStep{3};

// Requires: `wanted` has a time, and the segments are in the order of the log.
[[nodiscard]] TimePlace place_time(const History& history, const Wanted& wanted);

// Ends the error about a time with several revisions.
[[nodiscard]] std::string revision_advice(const Wanted& wanted);

// For TimePlace::readings.
[[nodiscard]] std::string revision_range(Revision first, Revision last);
// Both require a place with readings.
[[nodiscard]] std::string describe_readings(const TimePlace& place, Clock::Wall time);
[[nodiscard]] Error unknown_state(const TimePlace& place, const Wanted& wanted);

// The times after the result are from a clock that was ahead. If the wanted time is in the future
// itself, the reader's clock may be behind, and then no time counts as such.
[[nodiscard]] Clock::Wall horizon_of(const Wanted& wanted);

// What a time belongs to. A snapshot and a block without changes only show a state.
enum class TimeOf : bool { state, change };

[[nodiscard]] inline TimeOf kind_of_time(std::string_view payload) {
  return has_changes(payload) ? TimeOf::change : TimeOf::state;
}

// The time up to which a sequence of blocks and snapshots reaches. It is not always the last time,
// because no earlier time restores a change that has a later one.
class LatestTime {
 public:
  explicit LatestTime(Clock::Wall horizon) : horizon_{horizon} {}

  void add(Clock::Wall time, TimeOf kind);
  // 0 if nothing was added.
  [[nodiscard]] Clock::Wall value() const { return std::max({changed_, seen_, future_}); }

 private:
  Clock::Wall horizon_;
  Clock::Wall changed_;
  Clock::Wall seen_;
  Clock::Wall future_;  // counts until a later block shows that the clock was corrected
};

// Makes a span of the history from its points, for a listing.
class SpanTimes {
 public:
  SpanTimes(const Point& snapshot, Clock::Wall now);

  void add(Clock::Wall time, TimeOf kind);
  [[nodiscard]] Span finish(Point last, std::optional<Gap> gap) const;
  // For a later snapshot that the span's changes lead to.
  static void add_snapshot(const Point& snapshot, Clock::Wall now, Span& span);

 private:
  Point first_;
  Clock::Wall horizon_;
  LatestTime latest_;
};

}  // namespace quorate::backup
