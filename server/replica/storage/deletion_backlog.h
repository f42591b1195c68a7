// The charges of the rows that compactions have freed, but that the backend has yet to delete. They
// no longer count against the quota, so they need a limit of their own. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "common/id.h"

namespace quorate::replica {

class DeletionBacklog {
 public:
  // `total_bytes` is Ledger::compacted_bytes() after the compaction at `at`.
  void add(Revision at, std::int64_t total_bytes) { totals_[at] = total_bytes; }
  // The backend begins to delete this many rows, for the compactions up to `at`.
  void begin(Revision at, std::size_t rows) {
    running_ = {totals_.at(at) - ended_bytes_, dropped_rows_, rows};
  }
  void note_progress(std::size_t dropped_rows) { dropped_rows_ = dropped_rows; }  // in all
  void end(Revision at) {
    ended_bytes_ = totals_.at(at);
    totals_.erase(totals_.begin(), totals_.upper_bound(at));
    running_ = {};
  }

  [[nodiscard]] std::int64_t deleted_bytes() const { return ended_bytes_ + progress_bytes(); }
  // Half of the rows that the running compaction has deleted count until it ends. The writers live
  // on that half while the next compaction saves and walks the index, and deletes nothing.
  [[nodiscard]] std::int64_t bytes() const {
    return totals_.empty() ? 0 : totals_.rbegin()->second - ended_bytes_ - progress_bytes() / 2;
  }
  // True if the backlog exceeds a quarter of the quota. A negative quota means no limit.
  [[nodiscard]] bool is_long(std::int64_t quota_bytes) const {
    return quota_bytes >= 0 && bytes() > quota_bytes / 4;
  }
  // True if the backlog is long, and takes the backend's rows a quarter over the quota.
  // `free_bytes` is what the ledger leaves of the quota.
  [[nodiscard]] bool holds_puts(std::int64_t quota_bytes, std::int64_t free_bytes) const {
    return is_long(quota_bytes) && bytes() - quota_bytes / 4 > free_bytes;
  }
  // True if the compactions behind the one at `running` have freed half of the quota, and the
  // backlog holds puts however empty the ledger is. One large compaction never causes that.
  [[nodiscard]] bool is_outrun(Revision running, std::int64_t quota_bytes) const {
    return holds_puts(quota_bytes, quota_bytes) &&
           totals_.rbegin()->second - totals_.at(running) > quota_bytes / 2;
  }

 private:
  struct Running {
    std::int64_t bytes = 0;
    std::size_t rows_before = 0;  // `dropped_rows_` at its beginning
    std::size_t rows = 1;
  };

  [[nodiscard]] std::int64_t progress_bytes() const {
    const std::size_t rows = std::min(dropped_rows_ - running_.rows_before, running_.rows);
    const double share = static_cast<double>(rows) / static_cast<double>(running_.rows);
    return static_cast<std::int64_t>(share * static_cast<double>(running_.bytes));
  }

  std::map<Revision, std::int64_t> totals_;  // of the compactions that have not ended
  std::int64_t ended_bytes_ = 0;             // of the others
  std::size_t dropped_rows_ = 0;
  Running running_;
};

}  // namespace quorate::replica
