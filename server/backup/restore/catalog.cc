#include "server/backup/restore/catalog.h"

#include <algorithm>
#include <ctime>
#include <sys/stat.h>
#include <tuple>

#include "common/fs/posix_disk.h"
#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "common/text/typed_time.h"
#include "server/backup/restore/archive_times.h"
#include "server/backup/restore/unfinished_copy.h"

namespace quorate::backup {

namespace {

// A leftover is a fault only if it shows that the end of the archive is missing.
void add_stray_segment(const std::filesystem::path& archive, const DirItem& file,
                       const History& history, Catalog& catalog) {
  const std::string target = copy_target(file.name);
  const auto number = segment_number(target);
  std::string fault = "a segment must keep its name and be uncompressed";
  if (number) {
    const bool is_outdated = std::ranges::any_of(history.segments, [&](const Segment& each) {
      return each.number > *number || (each.number == *number && each.bytes >= file.bytes);
    });
    if (is_outdated) return catalog.leftovers.push_back(harmless_leftover(archive / file.name));
    fault = unfinished_copy_of(target);
  }
  catalog.other.push_back({.path = archive / file.name, .fault = std::move(fault)});
}

// The point at which an archive reached its last state; the blocks of an idle member add nothing.
// Nothing if that is unknown, because a segment is renamed or corrupt.
std::optional<Point> last_change_in(Disk& disk, const std::filesystem::path& archive,
                                    std::size_t file_count) {
  const auto segments = list_segments(disk, archive);
  if (!segments || segments->size() != file_count) return std::nullopt;
  Point beginning{};
  for (auto each = segments->rbegin(); each != segments->rend(); ++each) {
    const auto end = read_segment(disk, *each);
    if (!end || !end->corruption.empty()) return std::nullopt;
    if (end->last_change) return end->last_change;
    if (const auto& after = each->after) beginning = {*after, {}, each->first_time};
  }
  return beginning;
}

// A later state may have a lower index, as after a restore. It may also have an earlier time, if
// the history's member has lagged. But an archive that ended before the history's oldest snapshot
// is from the past, whatever its index.
bool may_be_newer(const Point& orphan, const History& history) {
  const Point last = last_point_of(history);
  return orphan.time > last.time ||
         (orphan.index > last.index && orphan.time >= history.snapshots.front().point.time);
}

// A member that is lost before its first snapshot leaves such an archive. It is a fault only if it
// may be newer than all histories.
void add_orphan(Disk& disk, const std::filesystem::path& archive, std::size_t file_count,
                Catalog& catalog) {
  const auto end = last_change_in(disk, archive, file_count);
  const bool is_outdated = end && std::ranges::any_of(catalog.histories, [&](const History& each) {
                             return !may_be_newer(*end, each);
                           });
  if (is_outdated) {
    catalog.leftovers.push_back(archive.string() + " is left out: no snapshot belongs to this " +
                                "archive, and it has no later change than the other backups");
  } else {
    catalog.other.push_back({.path = archive, .fault = std::string{kOrphanFault}});
  }
}

// Finds archives without a snapshot, renamed ones, segments that somebody has compressed or
// renamed, and unfinished copies.
Status find_stray_files(Disk& disk, Catalog& catalog) {
  const auto items = disk.list(catalog.folder);
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    const std::filesystem::path path = catalog.folder / item.name;
    if (copy_target(item.name).ends_with(".db"))
      catalog.leftovers.push_back(harmless_leftover(path));
    if (item.is_file) continue;
    auto files = disk.list(path);
    if (!files) continue;  // lost+found, or no directory
    const auto history = std::ranges::find(catalog.histories, path, [&](const History& each) {
      return archive_path(catalog.folder, each.origin.history);
    });
    std::erase_if(*files, [](const DirItem& each) {
      return each.name.find(kSegmentEnding) == std::string::npos;
    });
    if (history == catalog.histories.end()) {
      if (!files->empty()) add_orphan(disk, path, files->size(), catalog);
      continue;
    }
    for (const DirItem& file : *files) {
      if (!segment_number(file.name)) add_stray_segment(path, file, *history, catalog);
    }
  }
  return {};
}

// Files `*.db` and segments are in the catalog already, and unfinished files are not backups.
void find_foreign_files(Catalog& catalog) {
  const auto add = [&](const ForeignFile& file) {
    const std::string name = file.path.filename().string();
    const bool is_segment = name.find(kSegmentEnding) != std::string::npos &&
                            file.path.parent_path().filename().string().starts_with("archive-");
    const bool is_unfinished = name.ends_with(".part") || copy_target(name).ends_with(".db");
    if (file.bytes > 0 && !is_segment && !is_unfinished) catalog.foreign.push_back(file);
  };
  const auto items = PosixDisk{}.list(catalog.folder);
  if (!items) return;
  for (const DirItem& item : *items) {
    const std::filesystem::path path = catalog.folder / item.name;
    if (std::error_code ignored; !std::filesystem::is_directory(path, ignored)) {
      if (!item.name.ends_with(".db")) add(foreign_file(path));
    } else {
      (void)visit_files(path, kForeignFilesMax, add);
    }
  }
}

// A segment may end in the middle of a block after a crash. But it was cut later if the next
// segment begins behind its end, and its header says that the archive had no gap there.
bool is_cut_short(const Segment& segment, Index reached, const Segment& next) {
  return next.number == segment.number + 1 && next.after &&
         *next.after > std::max(reached, next.whole_since);
}

void check_segments(const History& history, std::vector<SnapshotInfo>& corrupt) {
  PosixDisk disk;
  const std::vector<Segment>& segments = history.segments;
  Index reached = history.snapshots.front().point.index;
  for (std::size_t at = 0; at < segments.size(); ++at) {
    const auto end = read_segment(disk, segments[at]);
    // A server may have just removed the file.
    if (!end && end.error().code == Code::not_found) continue;
    std::string fault = end ? end->corruption : end.error().message;
    if (end) reached = std::max(reached, end->last.value_or(Index{}));
    if (fault.empty() && at + 1 < segments.size() &&
        is_cut_short(segments[at], reached, segments[at + 1])) {
      fault = "it is truncated";
    }
    if (!fault.empty()) corrupt.push_back({.path = segments[at].path, .fault = std::move(fault)});
  }
}

}  // namespace

ForeignFile foreign_file(const std::filesystem::path& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return {path, 0, SystemClock{}.wall()};
  return {path, static_cast<std::uint64_t>(info.st_size),
          std::chrono::system_clock::from_time_t(info.st_mtime)};
}

Status visit_files(const std::filesystem::path& folder, std::size_t count_max,
                   FunctionRef<void(ForeignFile)> take) {
  // The copy of a bucket has 150,000 files a week. As paths, they would take five times the memory.
  std::vector<std::string> files;
  std::error_code error;
  std::filesystem::recursive_directory_iterator each{
      folder, std::filesystem::directory_options::follow_directory_symlink, error};
  for (; !error && each != end(each) && count_max > 0; each.increment(error), --count_max) {
    std::error_code ignored;
    if (!each->is_directory(ignored)) files.push_back(each->path().native());
  }
  if (error) return Error{Code::unavailable, folder.string() + ": " + error.message()};
  // Paths compare name by name, so a slash must sort before all other characters.
  for (std::string& file : files) std::ranges::replace(file, '/', '\0');
  std::ranges::sort(files);
  for (std::string& file : files) {
    std::ranges::replace(file, '\0', '/');
    take(foreign_file(file));
  }
  return {};
}

bool is_backup_folder(const std::filesystem::path& folder) {
  const auto items = PosixDisk{}.list(folder);
  return items && std::ranges::any_of(*items, [](const DirItem& each) {
           return each.name.ends_with(".db") || each.name.starts_with("archive-");
         });
}

Result<Catalog> read_catalog(const std::filesystem::path& folder) {
  auto snapshots = list_snapshots(folder);
  if (!snapshots) return snapshots.error();
  Catalog catalog{folder, {}, {}};
  auto& histories = catalog.histories;
  for (SnapshotInfo& snapshot : *snapshots) {
    if (snapshot.origin.history.empty()) {
      catalog.other.push_back(std::move(snapshot));
      continue;
    }
    auto history = std::ranges::find_if(histories, [&](const History& each) {
      return each.origin.history == snapshot.origin.history;
    });
    if (history == histories.end()) history = histories.insert(history, {snapshot.origin, {}, {}});
    history->origin = snapshot.origin;
    history->snapshots.push_back(std::move(snapshot));
  }
  PosixDisk disk;
  for (History& history : histories) {
    auto segments = list_segments(disk, archive_path(folder, history.origin.history));
    if (!segments) return segments.error();
    history.segments = std::move(*segments);
  }
  if (const Status found = find_stray_files(disk, catalog); !found) return found.error();
  find_foreign_files(catalog);
  std::ranges::sort(histories, {},
                    [](const History& each) { return each.snapshots.front().point.time; });
  return catalog;
}

void check_files(Catalog& catalog) {
  for (SnapshotInfo& each : catalog.other) {
    if (!each.fault.empty()) continue;
    if (const Status intact = check_snapshot(each); !intact) each.fault = intact.error().message;
  }
  for (History& history : catalog.histories) {
    check_segments(history, catalog.other);
    std::erase_if(history.snapshots, [&](const SnapshotInfo& each) {
      const Status intact = check_snapshot(each);
      std::error_code ignored;
      // A server may have just removed the file.
      if (!intact && std::filesystem::exists(each.path, ignored))
        catalog.other.push_back({.path = each.path, .fault = intact.error().message});
      return !intact;
    });
  }
  std::erase_if(catalog.histories, [](const History& each) { return each.snapshots.empty(); });
}

std::optional<std::string> missing_archive(const Catalog& catalog, const History& history) {
  const bool had_archive =
      history.origin.has_archive || history.snapshots.back().trigger == Trigger::gap;
  if (!had_archive || !history.segments.empty()) return std::nullopt;
  return archive_path(catalog.folder, history.origin.history).string() +
         " is missing or empty, so only the snapshots can be restored: copy the archive too";
}

Result<std::vector<Span>> spans_of(const History& history, Clock::Wall now) {
  PosixDisk disk;
  std::vector<Span> spans;
  for (const SnapshotInfo& snapshot : history.snapshots) {
    if (!spans.empty() && snapshot.point.index <= spans.back().last.index) {
      SpanTimes::add_snapshot(snapshot.point, now, spans.back());
      continue;
    }
    SpanTimes times{snapshot.point, now};
    Point from = snapshot.point;
    // The walk would pass over the blocks that are older than a label from a wrong clock.
    if (from.time > horizon_of({.now = now})) from.time = {};
    auto end = walk_archive(
        disk, history.segments, from,
        [&](const Point&, const BlockHead& head, std::string_view payload) -> Result<bool> {
          times.add(head.end.time, kind_of_time(payload));
          return true;
        });
    if (!end) return end.error();
    spans.push_back(times.finish(end->reached, std::move(end->gap)));
  }
  return spans;
}

Point last_point_of(const History& history) {
  const Point& snapshot = history.snapshots.back().point;
  PosixDisk disk;
  for (auto each = history.segments.rbegin(); each != history.segments.rend(); ++each) {
    if (!each->after) continue;
    const auto end = walk_archive(disk, {*each}, {*each->after, {}, {}},
                                  [](auto&&...) -> Result<bool> { return true; });
    if (!end || end->reached.time == Clock::Wall{}) continue;
    const Point& last = end->reached;
    return std::tie(last.index, last.time) > std::tie(snapshot.index, snapshot.time) ? last
                                                                                     : snapshot;
  }
  return snapshot;
}

bool may_differ(const Origin& one, const Origin& other) {
  return one.cluster != other.cluster || one.member == other.member;
}

std::string describe(const Point& point) {
  return "revision " + std::to_string(point.revision.value()) + " of " + local_time(point.time);
}

std::string describe(const Origin& origin) {
  if (origin.member == MemberId{}) {
    return "history " + origin.history + " of cluster " + to_hex(origin.cluster);
  }
  return "history " + origin.history + " of member " + go_quoted(origin.name) + " in cluster " +
         to_hex(origin.cluster);
}

}  // namespace quorate::backup
