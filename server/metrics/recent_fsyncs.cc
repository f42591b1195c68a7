#include "server/metrics/recent_fsyncs.h"

#include <limits>
#include <utility>

#include "common/slow_fsync.h"
#include "server/metrics/storage_metrics.h"

namespace quorate::metrics {
namespace {

constexpr std::chrono::minutes kRecentTime{1};
constexpr std::chrono::seconds kSlowLinePause{10};

}  // namespace

RecentFsyncs::RecentFsyncs(Disk& disk, Log log) : disk_{disk}, log_{std::move(log)} {}

void RecentFsyncs::add(std::chrono::nanoseconds took, Clock::Steady now) {
  if (seconds_.empty() || now - seconds_.back().begun >= std::chrono::seconds{1}) {
    seconds_.push_back({now, {}});
  }
  const bool is_slow = took > kFsyncTimeMax;
  for (Tally* tally : {&seconds_.back().tally, &total_}) {
    ++tally->count;
    tally->slow += is_slow ? 1 : 0;
    tally->time += took;
  }
  publish();
  if (!is_slow || now < next_line_) return;
  next_line_ = now + kSlowLinePause;
  log_.warn("slow fdatasync", {{"took", took},
                               {"expected-duration", std::chrono::nanoseconds{kFsyncTimeMax}},
                               {"slow-in-last-minute", total_.slow},
                               {"all-in-last-minute", total_.count}});
}

void RecentFsyncs::tick(Clock::Steady now) {
  for (; !seconds_.empty() && now - seconds_.front().begun >= kRecentTime; seconds_.pop_front()) {
    const Tally& old = seconds_.front().tally;
    total_.count -= old.count;
    total_.slow -= old.slow;
    total_.time -= old.time;
  }
  publish();
}

// A single slow fsync proves little: the process may have been suspended in the middle of it.
void RecentFsyncs::publish() {
  disk_.wal_is_slow.set(total_.slow > 1 && 2 * total_.slow > total_.count ? 1 : 0);
  if (total_.count == 0)
    return disk_.wal_recent_fsync.set(std::numeric_limits<double>::quiet_NaN());
  const std::chrono::duration<double> time{total_.time};
  disk_.wal_recent_fsync.set(time.count() / static_cast<double>(total_.count));
}

}  // namespace quorate::metrics
