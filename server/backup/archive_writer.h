// Appends to the archive of one history (archive_format.h).
#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "common/fs/disk.h"
#include "server/backup/archive_format.h"

namespace quorate::backup {

// The archive has every entry after `since` up to `end`.
struct ArchiveRun {
  Index since;
  Index end;
  std::uint64_t segment = 0;  // the number of the one that has `end`
};

// Thread: one thread at a time.
class ArchiveWriter {
 public:
  // Makes the folder if it is missing. The server shares the disk with its BackupFolder.
  // Requires: no other process writes this archive.
  static Result<std::unique_ptr<ArchiveWriter>> open(std::shared_ptr<Disk> disk,
                                                     std::filesystem::path archive,
                                                     std::uint64_t segment_bytes = 64 << 20);
  ArchiveWriter(std::shared_ptr<Disk> disk, std::filesystem::path archive,
                std::uint64_t segment_bytes)
      : disk_{std::move(disk)}, archive_{std::move(archive)}, segment_bytes_{segment_bytes} {}

  // The newest part of the archive that has no gap. Nothing if the archive is empty.
  [[nodiscard]] const std::optional<ArchiveRun>& run() const { return run_; }
  // The start that wrote the last block that open() found.
  [[nodiscard]] StartId found_start() const { return found_start_; }
  // The last exact time that open() found. 0: none.
  [[nodiscard]] Clock::Wall found_time() const { return found_time_; }

  // A block that the archive has already is skipped. After a failure of either call, the caller
  // must append all blocks since the last successful sync() again. After Code::aborted
  // (backup_disk.h), it must do so with a new writer.
  [[nodiscard]] Status append(const EncodedBlock& block);
  [[nodiscard]] Status sync();
  // Like sync(), and closes the file. The next block begins a new segment.
  [[nodiscard]] Status close_segment();

  // The next block begins a new segment, so that retention can remove the present one.
  void end_segment() { is_segment_ended_ = true; }

 private:
  Status find_end();
  Status write(const EncodedBlock& block);
  Status begin_segment(Index whole_since);
  Status sync_segment();
  Status unless_failed(Status status);

  std::shared_ptr<Disk> disk_;
  std::filesystem::path archive_;
  std::uint64_t segment_bytes_;

  std::uint64_t number_ = 0;  // of the newest segment
  std::unique_ptr<DiskFile> file_;
  std::uint64_t file_bytes_ = 0;
  bool is_file_synced_once_ = false;
  bool is_segment_ended_ = false;

  std::optional<ArchiveRun> run_;
  std::optional<ArchiveRun> synced_run_;
  StartId found_start_;
  Clock::Wall found_time_;
};

// Removes the segments that hold no entry after `index`. The newest segment stays.
[[nodiscard]] Status trim_archive(Disk& disk, const std::filesystem::path& archive, Index index);

}  // namespace quorate::backup
