#include "server/backup/catalog.h"

#include <algorithm>
#include <ctime>

#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "server/wal/posix_disk.h"

namespace quorate::backup {

namespace {

// Archives without a snapshot, renamed ones, and segments that somebody has compressed or renamed.
Status find_stray_segments(wal::Disk& disk, Catalog& catalog) {
  const auto items = disk.list(catalog.folder);
  if (!items) return items.error();
  for (const wal::DirItem& item : *items) {
    if (item.is_file) continue;
    const std::filesystem::path path = catalog.folder / item.name;
    const auto files = disk.list(path);
    if (!files) continue;  // lost+found, or no directory
    const bool has_history = std::ranges::any_of(catalog.histories, [&](const History& each) {
      return path == archive_path(catalog.folder, each.origin.history);
    });
    for (const wal::DirItem& file : *files) {
      if (file.name.find(kSegmentEnding) == std::string::npos) continue;
      if (!has_history) {
        catalog.other.push_back({.path = path, .fault = "no snapshot belongs to this archive"});
        break;
      }
      if (segment_number(file.name)) continue;
      catalog.other.push_back(
          {.path = path / file.name, .fault = "a segment must keep its name and be uncompressed"});
    }
  }
  return {};
}

}  // namespace

bool is_backup_folder(const std::filesystem::path& folder) {
  const auto items = wal::PosixDisk{}.list(folder);
  return items && std::ranges::any_of(*items, [](const wal::DirItem& each) {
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
    history->snapshots.push_back(std::move(snapshot));
  }
  wal::PosixDisk disk;
  for (History& history : histories) {
    auto segments = list_segments(disk, archive_path(folder, history.origin.history));
    if (!segments) return segments.error();
    history.segments = std::move(*segments);
  }
  if (const Status found = find_stray_segments(disk, catalog); !found) return found.error();
  std::ranges::sort(histories, {},
                    [](const History& each) { return each.snapshots.front().point.time; });
  return catalog;
}

void check_snapshots(Catalog& catalog) {
  for (SnapshotInfo& each : catalog.other) {
    if (!each.fault.empty()) continue;
    if (const Status sound = check_snapshot(each); !sound) each.fault = sound.error().message;
  }
  for (History& history : catalog.histories) {
    std::erase_if(history.snapshots, [&](const SnapshotInfo& each) {
      const Status sound = check_snapshot(each);
      std::error_code ignored;
      // A server may have just removed the file.
      if (!sound && std::filesystem::exists(each.path, ignored))
        catalog.other.push_back({.path = each.path, .fault = sound.error().message});
      return !sound;
    });
  }
  std::erase_if(catalog.histories, [](const History& each) { return each.snapshots.empty(); });
}

Result<std::vector<Span>> spans_of(const History& history) {
  wal::PosixDisk disk;
  std::vector<Span> spans;
  for (const SnapshotInfo& snapshot : history.snapshots) {
    if (!spans.empty() && snapshot.point.index <= spans.back().last.index) {
      spans.back().last.time = std::max(spans.back().last.time, snapshot.point.time);
      continue;
    }
    auto end = walk_archive(disk, history.segments, snapshot.point,
                            [](auto&&...) -> Result<bool> { return true; });
    if (!end) return end.error();
    spans.push_back({snapshot.point, end->reached, std::move(end->gap)});
  }
  return spans;
}

std::string local_time(Clock::Wall time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  char text[40];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S %z", &parts)};
}

std::string describe(const Origin& origin) {
  return "history " + origin.history + " of member " + go_quoted(origin.name) + " in cluster " +
         to_hex(origin.cluster);
}

}  // namespace quorate::backup
