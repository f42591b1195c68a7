// Judges the WAL's fsyncs of the last minute for `status`, and logs the slow ones. A histogram
// cannot tell a single scrape what is recent.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>

#include "common/clock.h"
#include "common/log/log.h"

namespace quorate::metrics {

struct Disk;

// Thread: main.
class RecentFsyncs {
 public:
  // `disk` must outlive this object.
  RecentFsyncs(Disk& disk, Log log);

  // An fsync has ended at `now`. `took` includes its write: with O_DIRECT, that waits for the disk
  // too, and the fsync then only flushes the disk's cache.
  void add(std::chrono::nanoseconds took, Clock::Steady now);
  // Forgets old fsyncs. Call about once a second.
  void tick(Clock::Steady now);

 private:
  struct Tally {
    std::int64_t count = 0;
    std::int64_t slow = 0;
    std::chrono::nanoseconds time{};
  };
  struct Second {
    Clock::Steady begun;
    Tally tally;
  };

  void publish();

  Disk& disk_;
  Log log_;
  std::deque<Second> seconds_;  // those with an fsync, the oldest first
  Tally total_;                 // of seconds_
  Clock::Steady next_line_;     // no line is logged before
};

}  // namespace quorate::metrics
