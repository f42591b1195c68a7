// The snapshots that one data directory has in --backup-dir.
//
//   default-20260102T150405Z.db    a snapshot file of etcd, named by member and time (UTC)
//   default-<history>.db.part      a snapshot that is being written, or was when the process ended
//   archive-<history>/             the changes since the oldest snapshot (archive_format.h)
//
// The label in a file says which history it belongs to (snapshot_label.h). Files of other
// histories, and files without a label, are never touched.
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "server/backup/archive_check.h"
#include "server/backup/backup_disk.h"
#include "server/backup/snapshot_label.h"

namespace quorate::backup {

// Code::aborted: the directory must be opened anew (backup_disk.h). Thread: one thread.
class BackupFolder {
 public:
  // The disk is shared with the ArchiveWriter.
  BackupFolder(std::shared_ptr<BackupDisk> disk, Origin origin)
      : disk_{std::move(disk)}, origin_{std::move(origin)} {}

  [[nodiscard]] const Origin& origin() const { return origin_; }
  [[nodiscard]] std::filesystem::path archive() const {
    return archive_path(disk_->path(), origin_.history);
  }

  struct Content {
    std::vector<SnapshotInfo> own;  // ordered by log index, not by time; the oldest first
    // Snapshots with this member's name that belong to another history, or to none.
    std::size_t foreign_count = 0;
    std::uint64_t foreign_bytes = 0;
  };
  [[nodiscard]] Result<Content> content() const;

  // Writes the backend's present state to a new file, reads the file back from the disk and checks
  // it, and only then gives it its final name. Fails soon after any thread sets `is_cancelled`.
  Result<SnapshotInfo> add(const std::string& backend_path, Trigger trigger, const Clock& clock,
                           const std::atomic<bool>& is_cancelled) const;

  // Fails unless the path still leads to the opened directory.
  [[nodiscard]] Status check_place() const { return disk_->check(); }
  // Fails unless the `newest` snapshot and all changes behind it are still there.
  // `segment` is the number of the archive's newest one.
  [[nodiscard]] Status check_archive(const SnapshotInfo& newest, std::uint64_t segment = 0);

  // Keeps the snapshots that rotation.h names, and the archive since the oldest of them.
  [[nodiscard]] Status keep_newest(std::size_t count) const;

 private:
  [[nodiscard]] Status check_snapshot_exists(const SnapshotInfo& newest) const;
  [[nodiscard]] Status remove_parts() const;
  [[nodiscard]] Result<std::filesystem::path> publish(const std::filesystem::path& part,
                                                      Clock::Wall time) const;

  std::shared_ptr<BackupDisk> disk_;
  Origin origin_;
  ArchiveCheck archive_check_;
};

}  // namespace quorate::backup
