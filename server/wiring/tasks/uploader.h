// Sends the backups to the bucket of --backup-url.
//
//   replica --> ArchiveGate --> Archiver --> spool --> uploader --> bucket
//
// Every member fills its spool. backup::UploadNode decides what to do, and this class does it.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "common/sys/worker_thread.h"
#include "server/backup/bucket/report.h"
#include "server/backup/bucket/snapshot_upload.h"
#include "server/backup/bucket/upload_node.h"
#include "server/config/config.h"
#include "server/metrics/registry.h"
#include "server/peer/transport.h"
#include "server/wiring/tasks/archive_gate.h"

namespace quorate {

namespace replica {
class Replica;
}

// Thread: main. Worker threads do all access to files and to the bucket.
class Uploader {
 public:
  // The referenced arguments must outlive this object. Throws if the spool cannot be opened.
  Uploader(const config::BackupConfig& config, backup::UploadSettings settings, Index last_index,
           ArchiveGate& gate, peer::Transport& peers, metrics::Backup& metrics, Executor& executor,
           const Clock& clock, Log log);
  ~Uploader();  // gives up the uploads that are under way, and saves the note

  // About every second. `settled` is as for Archiver::tick().
  void tick(replica::Replica& replica, const std::optional<backup::Point>& settled);
  void note_corruption() { is_backend_corrupt_ = true; }
  // Call right before the replica stops, and make it write its last batch. Then continue_stop()
  // uploads the last changes, for a few seconds at most: call it until it returns false.
  void begin_stop(replica::Replica& replica);
  [[nodiscard]] bool continue_stop();

  // See Archiver::has_synced().
  [[nodiscard]] bool has_spooled(Index index) const {
    return !archiver_ || archiver_->has_synced(index);
  }
  [[nodiscard]] bool can_spool() const { return !archiver_ || archiver_->is_writable(); }

  // These two are as of now, not of the last tick.
  struct Report {
    std::optional<backup::Stored> snapshot;  // the newest one
    std::optional<backup::Restorable> restorable;
    std::string error;
    bool has_dropped_encryption = false;
  };
  [[nodiscard]] Report report() const;
  void show_age() const;  // in the metrics

 private:
  struct Round {
    backup::RoundEnded result;
    std::size_t awaited = 0;
    Clock::Steady deadline;
  };

  [[nodiscard]] backup::Observation observe() const;
  void step(backup::UploadEvent event);
  void post(backup::UploadEvent event);  // from any thread

  void begin_round(const backup::Note& own);
  void end_round();
  void check_spool(const backup::Note& saved);
  void reopen_spool();
  void upload_snapshot(const backup::UploadActions::Snapshot& snapshot);
  // These run on the worker threads.
  [[nodiscard]] Result<backup::Review> review_prefix();
  [[nodiscard]] Result<bool> follows_encrypted_history(const backup::Review& own);
  [[nodiscard]] Result<backup::Review> list(const backup::UploadActions::List& list);
  [[nodiscard]] backup::ChangesUploaded upload_changes(
      const backup::UploadActions::Changes& changes);
  void remove(const backup::UploadActions::Remove& remove);
  [[nodiscard]] backup::HistoryFolder folder_of(const std::string& history) const {
    return {settings_.origin.cluster, history};
  }

  config::BackupConfig config_;
  backup::UploadSettings settings_;
  backup::Start start_;
  const ArchiveGate& gate_;
  peer::Transport& peers_;
  metrics::Backup& metrics_;
  Executor& executor_;
  const Clock& clock_;
  Log log_;
  replica::Replica* replica_ = nullptr;  // from the first tick on
  bool is_backend_corrupt_ = false;

  metrics::Registry unlisted_;  // the metrics of the archive speak of --backup-dir
  metrics::Backup spool_metrics_{unlisted_};
  std::optional<Archiver> archiver_;
  bool is_reopening_ = false;
  std::string saved_note_;
  // The last look into the spool, if it found nothing that waits, and the spool's end at the time.
  std::optional<backup::SpoolState> idle_spool_;
  std::optional<Index> idle_spool_end_;

  std::optional<backup::UploadNode> node_;  // set by the constructor
  std::optional<Clock::Steady> stop_deadline_;
  Index stop_index_;           // of the last entry that the member has applied
  bool has_given_up_ = false;  // the last upload
  std::optional<Round> round_;
  std::uint64_t round_number_ = 0;
  bool has_checked_skew_ = false;  // used by the listing thread

  std::atomic<bool> is_cancelled_{false};
  backup::BucketFolder listing_bucket_;
  backup::BucketFolder changes_bucket_;
  backup::BucketFolder snapshot_bucket_;
  backup::SnapshotUpload snapshot_upload_;
  WorkerThread spool_thread_{"spool"};
  WorkerThread listing_thread_{"upload-list"};
  WorkerThread changes_thread_{"upload"};
  WorkerThread snapshot_thread_{"upload-snapshot"};
};

}  // namespace quorate
