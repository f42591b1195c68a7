#include "server/backup/catalog.h"

#include <algorithm>
#include <ctime>

#include "common/text/go_text.h"
#include "common/text/hex.h"
#include "server/wal/posix_disk.h"

namespace quorate::backup {

bool is_backup_folder(const std::filesystem::path& folder) {
  const auto items = wal::PosixDisk{}.list(folder);
  return items && std::ranges::any_of(
                      *items, [](const wal::DirItem& each) { return each.name.ends_with(".db"); });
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
  std::ranges::sort(histories, {},
                    [](const History& each) { return each.snapshots.front().point.time; });
  return catalog;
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
