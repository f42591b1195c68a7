#include "server/wiring/tasks/backups.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/fs/durable.h"
#include "common/sys/thread_priority.h"
#include "server/backend/sqlite/sqlite.h"
#include "server/backend/tables/manifest.h"
#include "server/replica/base/errors.h"
#include "server/replica/replica.h"
#include "server/runtime/part_settings.h"

namespace quorate {
namespace {

// The delay after a failure, unless the backup interval is shorter.
constexpr std::chrono::minutes kRetryAfter{1};
// Short, because changes for the archive pile up in memory until the directory is open.
constexpr std::chrono::seconds kReopenAfter{5};

constexpr std::chrono::seconds kCheckInterval{10};
constexpr std::chrono::seconds kIdleBlockInterval{5};

double seconds_of(Clock::Wall time) {
  return std::chrono::duration<double>(time.time_since_epoch()).count();
}

backup::HistorySettings history_settings(const config::Config& config,
                                         const datadir::DataDir& data) {
  const Index last{data.raft.start_index.value() + data.raft.entries.size()};
  return {.folder = config.backup.dir,
          .id_file = data_layout(config.member).backup_history,
          .origin = {{},
                     config.member.name,
                     data.identity.cluster,
                     data.identity.member,
                     backup::random_start_id(),
                     config.backup.is_continuous},
          .last_index = std::max(last, data.state.applied)};
}

backup::Machine machine_of(const config::Config& config) {
  return {config::machine_of(config.member, config.cluster), config.member.configured_machine};
}

// Accepted data may lack what the backups have, so it begins new histories. The manifest says
// "accept" until the replica's first write.
bool is_accepted(const std::string& backend_path) {
  backend::Database database{backend_path, backend::Database::Access::read};
  return backend::is_accepted(database);
}

// Also without --backup-url, because a later start with that flag is no longer forced.
Status note_copy(const config::Config& config, const std::filesystem::path& spool, bool is_forced,
                 const Log& log) {
  if (!is_forced && config.backup.url.empty()) return {};
  const auto history = backup::forget_history_of_copy(
      spool, machine_of(config), is_forced ? backup::Forced::yes : backup::Forced::no);
  if (!history) return history.error();
  if (history->empty()) return {};
  log.warn(
      "this data directory may be a copy, so it stops writing to its history in the bucket, unless "
      "other members continue that history",
      {{"history", *history},
       {"reason", is_forced ? "--force-new-cluster, or accepted data"
                            : "the name or the peer URLs have changed"}});
  return {};
}

backup::UploadSettings upload_settings(const config::Config& config,
                                       const std::filesystem::path& spool,
                                       const std::string& backend_path, backup::Origin origin,
                                       bool is_forced) {
  auto recipients = pack::read_recipients(config.backup.recipients);
  if (!recipients) throw std::runtime_error{"--backup-recipients: " + recipients.error().message};
  origin.has_archive = false;  // no archive lies beside a downloaded snapshot
  return {spool,    backend_path, std::move(origin), std::move(*recipients), machine_of(config),
          is_forced};
}

bool is_applying_nothing(replica::Replica& replica) {
  const Index applied = replica.applied();
  return replica.raft_status().leader != MemberId{} && applied >= replica.node().commit_index() &&
         replica.state().batch().after == applied && !replica.is_installing_snapshot();
}

}  // namespace

Backups::Backups(const config::Config& config, const datadir::DataDir& data, peer::Transport& peers,
                 metrics::Backup& metrics, Executor& executor, const Clock& clock, Log log)
    : config_{config.backup},
      backend_path_{data_layout(config.member).backend.string()},
      history_{history_settings(config, data)},
      backend_{*data.backend},
      gate_{backend_, data.state.applied},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)} {
  // Also without --backup-dir, and before the WAL grows (server/backup/lineage.h).
  PosixDisk disk;
  const bool has_accepted = is_accepted(backend_path_);
  const bool is_forced = has_accepted || config.cluster.force_new_cluster;
  if (has_accepted) {
    const Status removed = remove_durably(disk, history_.id_file);
    if (!removed) throw std::runtime_error{removed.error().message};
  }
  if (const auto noted = backup::note_start(disk, history_.id_file, history_.start()); !noted) {
    log_.warn("failed to record this start for the backups", {{"error", noted.error().message}});
  }
  const std::filesystem::path spool = data_layout(config.member).backup_spool;
  const double interval_seconds = std::chrono::duration<double>(config_.interval).count();
  if (const Status noted = note_copy(config, spool, is_forced, log_); !noted) {
    const std::string& error = noted.error().message;
    if (!config_.url.empty()) throw std::runtime_error{"--backup-url cannot be used: " + error};
    log_.warn("failed to record this start for the backups", {{"error", error}});
  }
  if (!config_.url.empty()) {
    if (!config_.is_continuous) metrics_.bucket_interval.set(interval_seconds);
    uploader_.emplace(config_,
                      upload_settings(config, spool, backend_path_, history_.origin, is_forced),
                      history_.last_index, gate_, peers, metrics_, executor_, clock_, log_);
  } else if (const Status noted = backup::note_spool_start(spool, history_.start()); !noted) {
    log_.warn("failed to record this start for the backups", {{"error", noted.error().message}});
  }
  if (config_.dir.empty()) return;
  metrics_.interval.set(interval_seconds);
  if (config_.is_continuous) {
    archiver_.emplace(history_.origin.start, config_.unsynced_bytes_max, metrics_, executor_,
                      clock_, log_);
    gate_.add(*archiver_);
  }
  thread_.emplace("backup");
  open();
  thread_->post(make_this_thread_background);
}

Backups::~Backups() {
  is_cancelled_ = true;
  if (thread_) thread_->stop();
}

void Backups::open() {
  opened_at_ = clock_.now();
  is_busy_ = true;
  thread_->post([this] {
    executor_.post(
        [this, history = backup::open_history(history_)]() mutable { opened(std::move(history)); });
  });
}

// Backups go on where an earlier process stopped: the next one is due an interval after the last.
void Backups::opened(Result<backup::OpenHistory> history) {
  is_busy_ = false;
  if (!history) return failed(history.error(), archiver_ ? kReopenAfter : kRetryAfter);
  lock_ = std::move(history->lock);
  folder_ = std::move(history->folder);
  const auto& [own, foreign_count, foreign_bytes] = history->content;
  log_.info("opened the backup directory", {{"backup-dir", config_.dir},
                                            {"history", folder_->origin().history},
                                            {"snapshots", own.size()}});
  if (foreign_count > 0) {
    log_.warn(
        "the backup directory has snapshots of this member's name from another data "
        "directory or an earlier release; they stay until you delete them",
        {{"snapshots", foreign_count}, {"size-bytes", foreign_bytes}});
  }
  error_.clear();
  if (history->is_elsewhere) {
    has_lost_snapshots_ = true;
    log_.warn(
        "the earlier backups of this member are not in the backup directory; is its disk mounted?",
        {{"backup-dir", config_.dir}});
  }
  if (!own.empty()) {
    newest_ = own.back();
    has_lost_snapshots_ = false;
  }
  due_ = clock_.now();
  for (const backup::SnapshotInfo& each : own) {
    // A time in the future comes from a wrong clock, and says nothing about the snapshot's age.
    const auto age = clock_.wall() - each.point.time;
    const bool has_age = age >= Clock::Wall::duration::zero();
    if (has_age) metrics_.last_success.set(seconds_of(each.point.time));
    if (each.trigger != backup::Trigger::schedule) continue;
    due_ = has_age ? clock_.now() + config_.interval - age : clock_.now();
  }
  if (!archiver_) return;
  // After a loss of files, only a new snapshot is known to lead to the present.
  if (newest_ && !was_closed_) archiver_->note_snapshot(newest_->point.index);
  archiver_->begin(std::move(history->archive),
                   history->is_on_fuse ? std::optional{backup::kChangesInterval} : std::nullopt);
}

// An archiver takes a settled state beyond its last batch for a gap. So the gate must have seen all
// batches, and the replica holds some back while its disk is short of space.
std::optional<backup::Point> Backups::settled_state(replica::Replica& replica) const {
  const Index applied = replica.applied();
  if (!is_applying_nothing(replica) || gate_.last_index() != applied) return std::nullopt;
  return backup::Point{applied, replica.store().revision(), {}};
}

// A follower may lag without knowing it: after a pause, or while it waits for a snapshot. Only a
// linearizable read shows that its state is the cluster's.
void Backups::archive_idle_time(replica::Replica& replica) {
  if (clock_.now() < idle_block_at_ || !settled_state(replica)) return;
  idle_block_at_ = clock_.now() + kIdleBlockInterval;
  replica.reads().confirm([this, &replica, asked = clock_.wall()](const Status& confirmed) {
    auto settled = confirmed ? settled_state(replica) : std::nullopt;
    if (!settled) return;
    settled->time = asked;
    archiver_->tick(settled);
  });
}

void Backups::tick(replica::Replica& replica) {
  // No batch leads to the state of a received snapshot. An empty one tells the gate of that state.
  if (gate_.has_archivers() && is_applying_nothing(replica) && !settled_state(replica)) {
    replica.when_written([] {});
  }
  if (archiver_) {
    archiver_->tick(settled_state(replica));
    archive_idle_time(replica);
  }
  if (uploader_) uploader_->tick(replica, settled_state(replica));
  if (const auto failure = std::exchange(failure_, {})) replica.snapshot_failed(*failure);
  if (!thread_ || is_busy_) return;
  if (folder_ && archiver_ && !archiver_->is_open()) close({Code::aborted, archiver_->failure()});
  if (clock_.now() < retry_at_) return;
  if (!folder_) {
    // The new writer must find all that the old one has written.
    if (!archiver_ || !archiver_->is_busy()) open();
    return;
  }
  // A member that does not serve yet may hold nothing, or a history that is not the cluster's.
  if (!replica.position().is_serving) return;
  const bool is_due = clock_.now() >= due_;
  if (!is_due && !(archiver_ && archiver_->needs_snapshot())) return check();
  if (is_backend_corrupt_) {
    return failed({Code::data_loss, "this member's data is corrupt, so it takes no more snapshots"},
                  kRetryAfter);
  }
  is_busy_ = true;
  const auto trigger = is_due ? backup::Trigger::schedule : backup::Trigger::gap;
  // The snapshot must hold every change that was acknowledged before now. A member that is cut off
  // would put today's date on old data, and push its earlier snapshots out of --backup-keep.
  replica.reads().confirm([this, &replica, trigger](const Status& confirmed) {
    if (confirmed.error() == etcd_error::kStopped()) return;
    if (!confirmed) {
      is_busy_ = false;
      return failed(
          {Code::unavailable, "no quorum has confirmed that this member's data is current"},
          archiver_ ? kReopenAfter : kRetryAfter);
    }
    replica.when_written([this, trigger] { thread_->post([this, trigger] { make(trigger); }); });
  });
}

// Disks are mounted and unmounted, and scripts delete files from under the server. Without an
// archive, nothing depends on a finished snapshot, and a script may move it away.
void Backups::check() {
  if (clock_.now() < check_at_) return;
  is_busy_ = true;
  const auto run = archiver_ && archiver_->is_whole() ? archiver_->run() : std::nullopt;
  thread_->post([this, base = run ? newest_ : std::nullopt, segment = run ? run->segment : 0] {
    ENSURE(folder_.has_value());
    executor_.post(
        [this, sound = base ? folder_->check_archive(*base, segment) : folder_->check_place()] {
          is_busy_ = false;
          check_at_ = clock_.now() + kCheckInterval;
          if (!sound) close(sound.error());
        });
  });
}

// Forgets all that is known about the directory. A later tick opens whatever its path leads to.
void Backups::close(const Error& error) {
  metrics_.failures.add();
  metrics_.last_success.set(0);
  log_.error("the backup directory was changed externally; reopening it",
             {{"backup-dir", config_.dir}, {"error", error.message}});
  error_ = error.message;
  was_closed_ = true;
  if (std::exchange(newest_, std::nullopt)) has_lost_snapshots_ = true;
  if (archiver_) archiver_->close(error);
  // Closing a file may wait for the disk.
  thread_->post([lock = std::move(lock_), folder = std::exchange(folder_, std::nullopt)]() mutable {
    lock.reset();
    folder.reset();
  });
  retry_at_ = opened_at_ + kReopenAfter;
}

void Backups::note_corruption() {
  is_backend_corrupt_ = true;
  if (uploader_) uploader_->note_corruption();
}

void Backups::finish(replica::Replica& replica) {
  if (gate_.has_archivers()) replica.when_written([] {});
  // Begin the last sync now. Otherwise it would wait for the last upload.
  if (archiver_) archiver_->tick(std::nullopt);
  if (uploader_) uploader_->begin_stop(replica);
}

Backups::Report Backups::report() const {
  Report report{{}, 0, error_, archiver_ ? archiver_->restorable_revision() : Revision{}};
  if (newest_) {
    report.newest = newest_->point;
    report.newest_bytes = newest_->bytes;
  }
  if (report.error.empty() && archiver_) report.error = archiver_->failure();
  if (report.error.empty() && has_lost_snapshots_) {
    report.error =
        "the earlier snapshots are missing from " + config_.dir + "; its disk may be unmounted";
  }
  return report;
}

void Backups::make(backup::Trigger trigger) {
  ENSURE(folder_.has_value());
  auto snapshot = folder_->add(backend_path_, trigger, clock_, is_cancelled_);
  // Delete old snapshots only after a new one was made successfully.
  const Status cleaned = snapshot ? folder_->keep_newest(config_.keep) : Status{};
  if (is_cancelled_) return;
  executor_.post([this, snapshot = std::move(snapshot), cleaned] { made(snapshot, cleaned); });
}

void Backups::made(const Result<backup::SnapshotInfo>& snapshot, const Status& cleaned) {
  is_busy_ = false;
  if (!snapshot) failure_ = snapshot.error();
  if (!snapshot && snapshot.error().code == Code::aborted) return close(snapshot.error());
  if (!snapshot) return failed(snapshot.error(), kRetryAfter);
  metrics_.last_success.set(seconds_of(clock_.wall()));
  if (snapshot->trigger == backup::Trigger::schedule) {
    due_ = clock_.now() + config_.interval;
    if (newest_) has_lost_snapshots_ = false;
  }
  newest_ = *snapshot;
  error_.clear();
  if (archiver_) archiver_->note_snapshot(snapshot->point.index);
  log_.info("made a backup", {{"path", snapshot->path.string()}, {"size-bytes", snapshot->bytes}});
  if (!cleaned) {
    log_.warn("failed to remove old backups",
              {{"backup-dir", config_.dir}, {"error", cleaned.error().message}});
  }
}

void Backups::failed(const Error& error, std::chrono::nanoseconds retry_after) {
  metrics_.failures.add();
  error_ = error.message;
  log_.error("the backup failed", {{"backup-dir", config_.dir}, {"error", error.message}});
  retry_at_ = clock_.now() + std::min(config_.interval, retry_after);
}

}  // namespace quorate
