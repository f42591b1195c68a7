// What a backup directory holds, and which states can be restored from it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "server/backup/archive_reader.h"
#include "server/backup/snapshot_label.h"

namespace quorate::backup {

// A member that has a leader writes a block more often than this. We assume that the clocks of
// members differ by less than this.
inline constexpr std::chrono::seconds kLongSilence{30};

struct History {
  Origin origin;                        // of the newest snapshot
  std::vector<SnapshotInfo> snapshots;  // the oldest first; at least one
  std::vector<Segment> segments;
};

// The newest state that a history has, even behind a gap.
struct HistoryEnd {
  Origin origin;
  Point point;
};

// A file or an object among the backups that no restore reads, such as one of `snapshot save`.
struct ForeignFile {
  std::filesystem::path path;
  std::uint64_t bytes = 0;
  Clock::Wall written{};
};

// An unknown time counts as now.
[[nodiscard]] ForeignFile foreign_file(const std::filesystem::path& path);

// Of a folder that holds no history, only this many files are looked at.
inline constexpr std::size_t kForeignFilesMax = 1000;

// Calls `take` with the files at any depth, in the order of their paths. Stops after `count_max`
// files and folders.
Status visit_files(const std::filesystem::path& folder, std::size_t count_max,
                   FunctionRef<void(ForeignFile)> take);

struct Catalog {
  std::filesystem::path folder;
  std::vector<History> histories;   // the history with the oldest snapshot first
  std::vector<SnapshotInfo> other;  // files without a label, and unreadable ones
  // A message for each unfinished copy of a file, and each orphan, that no restore needs.
  std::vector<std::string> leftovers{};
  // A bucket has the changes of the whole cluster, and gets nothing while the cluster is idle.
  bool is_from_bucket = false;
  std::optional<Gap> corruption{};     // the newest object of a bucket that could not be read
  std::vector<HistoryEnd> ends{};      // of a bucket's histories, by the names of all their objects
  std::vector<ForeignFile> foreign{};  // except those in `other`
};

// True if the folder has any file `*.db`, or an archive.
[[nodiscard]] bool is_backup_folder(const std::filesystem::path& folder);
[[nodiscard]] Result<Catalog> read_catalog(const std::filesystem::path& folder);

// Reads all snapshots and segments. Afterwards the corrupt ones are in `other`, with their faults.
void check_files(Catalog& catalog);

// A message if the history's server wrote an archive, and the folder has none of it.
[[nodiscard]] std::optional<std::string> missing_archive(const Catalog& catalog,
                                                         const History& history);

// Every state from `first` to `last` can be restored.
struct Span {
  Point first;
  Point last;
  std::optional<Gap> gap{};  // the gap that ends the span, if any
};

// Reads and checks the whole archive of the history. Times after `now` are from a wrong clock.
[[nodiscard]] Result<std::vector<Span>> spans_of(const History& history,
                                                 Clock::Wall now = Clock::Wall::max());

// Reads only the last segment, so it also finds a state behind a gap.
[[nodiscard]] Point last_point_of(const History& history);

// An orphan is an archive without a snapshot. Only its end says whether a restore may pass over it.
inline constexpr std::string_view kOrphanFault = "no snapshot belongs to this archive";

// Members of one cluster have the same data. Two histories of one member, or of two clusters, may
// differ in everything.
[[nodiscard]] bool may_differ(const Origin& one, const Origin& other);

// revision 58311 of 2026-12-24 14:31:55 +0100
[[nodiscard]] std::string describe(const Point& point);

// history 3f9a0c12e4b1 of member "default" in cluster cdf818194e3a8c32
// An origin without a member stands for the whole cluster.
[[nodiscard]] std::string describe(const Origin& origin);

}  // namespace quorate::backup
