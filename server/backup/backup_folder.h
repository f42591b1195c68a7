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
#include <string>
#include <vector>

#include "server/backup/snapshot_label.h"

namespace quorate::backup {

// Thread: one thread.
class BackupFolder {
 public:
  BackupFolder(std::filesystem::path path, Origin origin)
      : path_{std::move(path)}, origin_{std::move(origin)} {}

  [[nodiscard]] const Origin& origin() const { return origin_; }
  [[nodiscard]] std::filesystem::path archive() const {
    return archive_path(path_, origin_.history);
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
  Result<SnapshotInfo> add(const std::string& backend_path, Occasion occasion, const Clock& clock,
                           const std::atomic<bool>& is_cancelled) const;

  // Fails unless the newest snapshot and all segments behind it are still there. Reads only their
  // beginnings.
  [[nodiscard]] Status check_archive() const;

  // Keeps the newest `count` scheduled snapshots, up to `count` later snapshots that were made
  // after gaps, and the archive since the oldest kept snapshot. The two kinds are counted
  // separately, so that a series of gaps does not shorten the time covered.
  [[nodiscard]] Status keep_newest(std::size_t count) const;

 private:
  [[nodiscard]] std::string prefix() const;
  [[nodiscard]] Result<std::filesystem::path> publish(const std::filesystem::path& part,
                                                      Clock::Wall time) const;

  std::filesystem::path path_;
  Origin origin_;
};

// Makes the folder and its missing parents, durably.
[[nodiscard]] Status make_folder(const std::filesystem::path& folder);

}  // namespace quorate::backup
