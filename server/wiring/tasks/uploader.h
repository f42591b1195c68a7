// Sends the backups to the bucket of --backup-url (server/backup/bucket/).
//
//   replica --> Archiver --> spool --> uploader --> bucket
//
// Every member fills its spool. While the bucket lacks something, the member exchanges notes with
// the others once a second. After each such round, the chosen member takes one step: it lists the
// bucket, begins a history, or uploads. So the others know of a writer before its objects exist.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/sys/worker_thread.h"
#include "server/backup/bucket/snapshot_upload.h"
#include "server/backup/bucket/spool.h"
#include "server/config/config.h"
#include "server/metrics/registry.h"
#include "server/peer/transport.h"
#include "server/wiring/tasks/archiver.h"

namespace quorate {

namespace replica {
class Replica;
}

// Thread: main. Worker threads do all access to files and to the store.
class Uploader {
 public:
  // The referenced arguments must outlive this object. Throws if the spool cannot be opened.
  Uploader(const config::BackupConfig& config, backup::UploadSettings settings, Index last_index,
           replica::BackendPort& backend, peer::Transport& peers, metrics::Backup& metrics,
           Executor& executor, const Clock& clock, Log log);
  ~Uploader();  // gives up the uploads that are under way

  // The port to which the replica must write.
  [[nodiscard]] replica::BackendPort& backend() { return archiver_ ? *archiver_ : backend_; }
  // About every second. `settled` is as for Archiver::tick().
  void tick(replica::Replica& replica, const std::optional<backup::Point>& settled);
  void note_damage() { is_backend_damaged_ = true; }

  struct Report {
    std::optional<backup::Stored> snapshot;  // the newest one
    Revision revision;                       // of the newest state that the bucket restores
    // How long ago the cluster was last known to be in that state. Nothing: there is none.
    std::optional<std::chrono::nanoseconds> age;
    std::string error;
  };
  [[nodiscard]] Report report() const;

 private:
  // A kind of work that waits longer after each failure.
  struct Attempts {
    std::string error;  // of the last one
    int failure_count = 0;
    Clock::Steady retry_at{};
  };

  [[nodiscard]] backup::Note note() const;
  void hear(const backup::Note& note);
  void meet(backup::StartId start);
  void learn(const backup::Progress& progress);
  void keep_spool();
  void note_safety();
  // True if the history is encrypted, and this member has no recipients.
  [[nodiscard]] bool is_barred() const;
  [[nodiscard]] bool has_work() const;
  [[nodiscard]] std::optional<backup::Occasion> snapshot_needed() const;
  void begin_round();
  void end_round();
  void step();
  void list();
  void listed(const backup::Progress& known, const Result<backup::Listing>& listing);
  void begin_history();
  void continue_changes();
  void upload_changes();
  void upload_snapshot(backup::Occasion occasion);
  void uploaded_snapshot(backup::Progress progress, const Result<backup::Stored>& snapshot);
  void tidy(const std::vector<backup::Stored>& snapshots);
  void failed(Attempts& attempts, const Error& error);
  void succeeded(Attempts& attempts);

  config::BackupConfig config_;
  backup::UploadSettings settings_;
  std::string place_;
  replica::BackendPort& backend_;
  peer::Transport& peers_;
  metrics::Backup& metrics_;
  Executor& executor_;
  const Clock& clock_;
  Log log_;
  replica::Replica* replica_ = nullptr;  // from the first tick on

  metrics::Registry unlisted_;  // the metrics of the archive speak of --backup-dir
  metrics::Backup spool_metrics_{unlisted_};
  std::optional<Archiver> archiver_;
  backup::SpoolState spool_;
  Index spool_usable_since_;  // after damage in the spool
  std::string spool_error_;
  std::string saved_;  // the note in the spool
  std::string kept_;   // the inputs of the last keep_spool()

  backup::Progress progress_;
  std::vector<backup::Witness> witnesses_;  // the oldest first
  std::vector<backup::Note> notes_;         // of the present or the last round
  std::uint64_t round_ = 0;
  std::size_t awaited_ = 0;  // responses of this round
  Clock::Steady round_at_{};

  // While this member is the uploader: the time of its last listing, and the end of the changes
  // then.
  std::optional<Clock::Steady> listed_at_;
  std::optional<Index> trusted_;
  bool is_foreign_ = false;
  std::size_t earlier_histories_ = 0;  // in the prefix, before this member knew a history
  bool has_checked_ = false;           // the store has responded once
  Clock::Steady checked_at_{};
  Clock::Steady works_since_{};  // of the store
  Clock::Steady upload_at_{};    // the earliest time for the next changes
  Clock::Steady due_{};          // of the next scheduled snapshot
  Clock::Steady tidy_at_{};
  std::optional<Clock::Steady> safe_at_;  // the bucket restores the state of this moment
  Revision safe_revision_;
  Attempts listing_;
  Attempts changes_;
  Attempts snapshots_;
  bool is_keeping_ = false;
  bool is_busy_ = false;  // with a listing or with changes
  bool is_snapshotting_ = false;
  bool has_leftovers_ = true;  // the spool may hold a packed snapshot
  bool is_backend_damaged_ = false;

  std::atomic<bool> is_cancelled_{false};
  backup::BucketFolder changes_bucket_;
  backup::BucketFolder snapshot_bucket_;
  backup::SnapshotUpload snapshot_upload_;
  WorkerThread spool_thread_{"spool"};
  WorkerThread changes_thread_{"upload"};
  WorkerThread snapshot_thread_{"upload-snapshot"};
};

}  // namespace quorate
