#include "server/backup/open_history.h"

#include <algorithm>

#include "common/fs/held_directory.h"
#include "server/backup/backup_disk.h"

namespace quorate::backup {
namespace {

// The file stays, also if a script moves the snapshots away.
std::filesystem::path lock_of(const BackupDisk& disk, const Lineage& lineage) {
  return disk.path() / (".history-" + lineage.history + ".lock");
}

// Code::failed_precondition: this data directory does not continue that history.
Result<OpenHistory> open_with(const std::shared_ptr<BackupDisk>& disk, Origin origin,
                              const Lineage& lineage) {
  auto lock = disk->lock(lock_of(*disk, lineage));
  if (!lock && lock.error().code == Code::failed_precondition) return lock.error();
  origin.history = lineage.history;
  BackupFolder folder{disk, origin};
  auto content = folder.content();
  if (!content) return content.error();
  bool is_own = std::ranges::all_of(content->own, [&](const SnapshotInfo& each) {
    return lineage.includes(each.origin.start, each.point.index);
  });

  std::unique_ptr<ArchiveWriter> archive;
  if (origin.has_archive || held::exists(folder.archive())) {
    auto opened = ArchiveWriter::open(disk, folder.archive());
    if (!opened) return opened.error();
    if (const auto& run = (*opened)->run()) {
      is_own = is_own && lineage.includes((*opened)->found_start(), run->end);
    }
    if (origin.has_archive) archive = std::move(*opened);
  }
  if (!is_own) return Error{Code::failed_precondition, "another copy has created these backups"};
  if (const Status same = disk->check(); !same) return same.error();
  return OpenHistory{lock ? std::move(*lock) : nullptr,
                     std::move(folder),
                     std::move(*content),
                     std::move(archive),
                     false,
                     disk->is_on_fuse()};
}

}  // namespace

Result<OpenHistory> open_history(const HistorySettings& settings) {
  // The folder may have moved with the data directory. Its path then belongs to the next server.
  if (held::has_moved(settings.id_file.parent_path())) {
    return Error{Code::failed_precondition,
                 "the server does not reopen --backup-dir while its data directory is moved away; "
                 "restart the server"};
  }
  const auto disk = BackupDisk::open_folder(settings.folder);
  if (!disk) return disk.error();
  PosixDisk data_disk;
  const auto known = note_start(data_disk, settings.id_file, settings.start());
  if (!known) return known.error();
  if (!known->history.empty()) {
    const bool is_known_here = held::exists(lock_of(**disk, *known));
    auto opened = open_with(*disk, settings.origin, *known);
    if (opened) opened->is_elsewhere = !is_known_here && opened->content.own.empty();
    if (opened || opened.error().code != Code::failed_precondition) return opened;
  }
  const auto begun = begin_history(data_disk, settings.id_file, settings.start());
  if (!begun) return begun.error();
  return open_with(*disk, settings.origin, *begun);
}

}  // namespace quorate::backup
