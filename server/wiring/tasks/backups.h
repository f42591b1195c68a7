// Makes the backups of --backup-dir, and owns the uploader for --backup-url.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "common/clock.h"
#include "common/executor.h"
#include "common/log/log.h"
#include "common/sys/worker_thread.h"
#include "server/backup/open_history.h"
#include "server/config/config.h"
#include "server/datadir/open/data_dir.h"
#include "server/metrics/storage_metrics.h"
#include "server/wiring/tasks/archive_gate.h"
#include "server/wiring/tasks/uploader.h"

namespace quorate {

namespace replica {
class Replica;
}

// Thread: main. A worker thread does all file access.
class Backups {
 public:
  // The backend of `data` and the other referenced arguments must outlive this object.
  // Requires: `data` still has its WAL.
  Backups(const config::Config& config, const datadir::DataDir& data, peer::Transport& peers,
          metrics::Backup& metrics, Executor& executor, const Clock& clock, Log log);
  ~Backups();  // gives up a snapshot that is under way

  // The port to which the replica must write.
  [[nodiscard]] replica::BackendPort& backend() { return gate_.has_archivers() ? gate_ : backend_; }

  void tick(replica::Replica& replica);  // about every second
  // Ends the snapshots. They would copy the corruption, and push the intact ones out of
  // --backup-keep. The archive goes on, because it does not read the backend.
  void note_corruption();
  // Call before the replica stops, so that the archive gets the last changes.
  void finish(replica::Replica& replica);
  // Call repeatedly after that. True while the last changes are on their way to the bucket.
  [[nodiscard]] bool is_finishing() { return uploader_ && uploader_->continue_stop(); }

  // Requires: the backend has the entries up to `index`.
  [[nodiscard]] bool has_archived(Index index) const {
    return (!archiver_ || archiver_->has_synced(index)) &&
           (!uploader_ || uploader_->has_spooled(index));
  }
  [[nodiscard]] bool can_archive() const {
    return (!archiver_ || archiver_->is_writable()) && (!uploader_ || uploader_->can_spool());
  }

  struct Report {
    backup::Point newest{};  // all zero: there is no snapshot
    std::uint64_t newest_bytes = 0;
    std::string error;  // of the newest attempt, or else of the archive or the directory
    Revision archived;  // the archive restores the states up to here
  };
  [[nodiscard]] Report report() const;
  // Null without --backup-url.
  [[nodiscard]] const Uploader* uploader() const { return uploader_ ? &*uploader_ : nullptr; }

 private:
  [[nodiscard]] std::optional<backup::Point> settled_state(replica::Replica& replica) const;
  void archive_idle_time(replica::Replica& replica);
  void open();
  void opened(Result<backup::OpenHistory> history);
  void check();
  void close(const Error& error);
  void make(backup::Trigger trigger);  // runs on the worker thread
  void made(const Result<backup::SnapshotInfo>& snapshot, const Status& cleaned);
  void failed(const Error& error, std::chrono::nanoseconds retry_after);

  config::BackupConfig config_;
  std::string backend_path_;
  backup::HistorySettings history_;
  replica::BackendPort& backend_;
  ArchiveGate gate_;
  metrics::Backup& metrics_;
  Executor& executor_;
  const Clock& clock_;
  Log log_;

  std::unique_ptr<DiskLock> lock_;
  std::optional<backup::BackupFolder> folder_;  // nothing: not open
  std::optional<Uploader> uploader_;
  std::optional<Archiver> archiver_;
  Clock::Steady due_;       // of the next scheduled snapshot
  Clock::Steady retry_at_;  // after a failure, the earliest time for the next attempt
  Clock::Steady opened_at_;
  Clock::Steady check_at_;       // of the directory and the archive's files
  Clock::Steady idle_block_at_;  // the earliest time for the next one
  std::optional<backup::SnapshotInfo> newest_;
  std::string error_;  // of the newest attempt
  bool was_closed_ = false;
  // The directory had snapshots, and none when it was opened again. Until the second scheduled one.
  bool has_lost_snapshots_ = false;
  bool is_busy_ = false;
  std::optional<Error> failure_;  // of the last snapshot, until the replica is told
  bool is_backend_corrupt_ = false;
  std::atomic<bool> is_cancelled_{false};
  std::optional<WorkerThread> thread_;  // nothing: there are no backups to make
};

}  // namespace quorate
