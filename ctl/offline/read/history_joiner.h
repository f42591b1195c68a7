// Joins snapshots and archives into one sequence of revisions. The archive comes first, because it
// has the times. A snapshot is read only where no archive leads to it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "ctl/offline/read/scan.h"
#include "server/backup/restore/archive_times.h"

namespace quorate::ctl::offline {

class HistoryJoiner {
 public:
  // `scan` gets the rows, and must outlive this object.
  HistoryJoiner(Scan& scan, const SpanQuery& query);

  // Call one of these three, and then finish().
  Status add_snapshot(const std::string& path);
  Status add_directory(const ReaderOptions& options);
  Status add_bucket(const ReaderOptions& options);
  [[nodiscard]] Coverage finish();

 private:
  // True if all changes up to the point precede the span.
  [[nodiscard]] bool is_before(const backup::Point& point) const;
  // True if the changes behind `index` follow the span, by a snapshot or block of this time.
  [[nodiscard]] bool is_after(Index index, Clock::Wall time) const;
  // Finds the times of the span in one history. Of several members, the widest span counts.
  void place_times(const std::string& id,
                   FunctionRef<backup::TimePlace(const backup::Wanted&)> place);
  [[nodiscard]] bool is_done() const { return is_past_time_ || known_ >= query_.last; }
  bool is_intact(const backup::SnapshotInfo& snapshot);
  // Reads the histories that begin with `id`. Requires: they are of the members of one cluster.
  Status add_catalog(const backup::Catalog& catalog, const std::string& id);
  Status add_base(const backup::SnapshotInfo& snapshot);
  Result<Index> add_archive(const backup::History& history, const backup::Point& from);
  Status add_row(const BackupRow& row);

  Scan& scan_;
  SpanQuery query_;  // `after` rises as times turn into revisions
  Coverage coverage_;
  std::int64_t known_ = 0;  // the last revision that was read
  Index reached_;
  std::optional<backup::TimePlace> begin_;  // of the second before the span
  Index end_;                               // no change behind this entry has a time in the span
  backup::LatestTime latest_;               // of all that was read; a single snapshot has no time
  bool is_past_time_ = false;
  bool has_warned_of_clock_ = false;
  std::optional<backup::Gap> gap_;           // that ends what was read so far
  std::set<std::string, std::less<>> live_;  // the selected keys that exist at `known_`
  std::map<std::filesystem::path, bool> is_intact_;
};

}  // namespace quorate::ctl::offline
