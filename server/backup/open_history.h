// Decides at start-up which history in --backup-dir this data directory continues.
#pragma once

#include <filesystem>
#include <memory>

#include "server/backup/archive_writer.h"
#include "server/backup/backup_folder.h"

namespace quorate::backup {

struct HistorySettings {
  std::filesystem::path folder;
  std::filesystem::path id_file;  // in the data directory
  Origin origin;                  // with an empty `history`
  Index last_index;               // of the member's log at the start
  bool has_archive = false;
};

struct OpenHistory {
  std::unique_ptr<wal::DiskLock> lock;  // null if the file system has no locks
  BackupFolder folder;
  BackupFolder::Content content;
  std::unique_ptr<ArchiveWriter> archive;  // null unless `has_archive` was set
};

// A new history begins if the data directory has no id, or if it is a copy: the backups with its id
// are ahead of its log, or another process holds their lock. `disk` must outlive the result.
[[nodiscard]] Result<OpenHistory> open_history(wal::Disk& disk, const HistorySettings& settings);

}  // namespace quorate::backup
