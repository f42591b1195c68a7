// Decides which history in --backup-dir this data directory continues.
#pragma once

#include <filesystem>
#include <memory>

#include "server/backup/archive_writer.h"
#include "server/backup/backup_folder.h"
#include "server/backup/lineage.h"

namespace quorate::backup {

struct HistorySettings {
  std::filesystem::path folder;
  std::filesystem::path id_file;  // in the data directory (lineage.h)
  Origin origin;                  // with an empty `history`
  Index last_index;               // of the member's log at the start

  [[nodiscard]] Start start() const { return {origin.start, last_index}; }
};

struct OpenHistory {
  std::unique_ptr<DiskLock> lock;  // null if the file system has no locks
  BackupFolder folder;
  BackupFolder::Content content;
  std::unique_ptr<ArchiveWriter> archive;  // null unless the origin has an archive
  bool is_elsewhere = false;  // the history has begun in another directory, or on another disk
  bool is_on_fuse = false;
};

// A new history begins if the data directory has no id, or if it is a copy: the backups with its id
// hold a state that it has not gone through, or another process holds their lock.
[[nodiscard]] Result<OpenHistory> open_history(const HistorySettings& settings);

}  // namespace quorate::backup
