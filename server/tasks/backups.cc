#include "server/tasks/backups.h"

#include <algorithm>
#include <utility>

#include "common/sys/thread_priority.h"
#include "server/part_settings.h"
#include "server/replica/replica.h"

namespace quorate {
namespace {

// The delay after a failure, unless the backup interval is shorter.
constexpr std::chrono::minutes kRetryAfter{1};
// Short, because changes for the archive pile up in memory until the directory is open.
constexpr std::chrono::seconds kReopenAfter{5};

constexpr std::chrono::seconds kCheckInterval{10};

double seconds_of(Clock::Wall time) {
  return std::chrono::duration<double>(time.time_since_epoch()).count();
}

backup::HistorySettings history_settings(const config::Config& config,
                                         const datadir::DataDir& data) {
  const Index last{data.raft.start_index.value() + data.raft.entries.size()};
  return {.folder = config.backup.dir,
          .id_file = data_layout(config.member).backup_history,
          .origin = {{}, config.member.name, data.identity.cluster, data.identity.member},
          .last_index = std::max(last, data.state.applied),
          .has_archive = config.backup.is_continuous};
}

std::optional<backup::Point> settled_state(replica::Replica& replica) {
  const replica::RaftStatus status = replica.raft_status();
  const Index applied = replica.applied();
  if (status.leader == MemberId{} || applied < replica.node().commit_index() ||
      replica.state().batch().after != applied || replica.is_installing_snapshot()) {
    return std::nullopt;
  }
  return backup::Point{applied, replica.store().revision(), {}};
}

Backups::Report report_of(const backup::SnapshotInfo& newest) {
  return {newest.point, newest.bytes, {}, {}};
}

}  // namespace

Backups::Backups(const config::Config& config, const datadir::DataDir& data,
                 metrics::Backup& metrics, Executor& executor, const Clock& clock, Log log)
    : config_{config.backup},
      backend_path_{data_layout(config.member).backend.string()},
      history_{history_settings(config, data)},
      backend_{*data.backend},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)} {
  if (config_.dir.empty()) return;
  if (config_.is_continuous) archiver_.emplace(backend_, metrics_, executor_, clock_, log_);
  thread_.emplace("backup");
  open();
  thread_->post(make_this_thread_background);
}

Backups::~Backups() {
  is_cancelled_ = true;
  if (thread_) thread_->stop();
}

void Backups::open() {
  is_busy_ = true;
  thread_->post([this] {
    executor_.post([this, history = backup::open_history(disk_, history_)]() mutable {
      opened(std::move(history));
    });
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
  report_ = own.empty() ? Report{} : report_of(own.back());
  due_ = clock_.now();
  for (const backup::SnapshotInfo& each : own) {
    // A time in the future comes from a wrong clock, and says nothing about the snapshot's age.
    const auto age = clock_.wall() - each.point.time;
    const bool has_age = age >= Clock::Wall::duration::zero();
    if (has_age) metrics_.last_success.set(seconds_of(each.point.time));
    if (each.occasion != backup::Occasion::schedule) continue;
    due_ = has_age ? clock_.now() + config_.interval - age : clock_.now();
  }
  if (!archiver_) return;
  if (!own.empty()) archiver_->note_snapshot(own.back().point.index);
  archiver_->begin(std::move(history->archive));
}

void Backups::tick(replica::Replica& replica) {
  if (archiver_) archiver_->tick(settled_state(replica));
  // The backend tells the damage monitor if one of its own reads fails. A hash reads all rows.
  if (std::exchange(suspects_backend_, false)) {
    replica.hash_kv(Revision{}, [](const Result<replica::KvHash>&) {});
  }
  if (!thread_ || is_busy_ || clock_.now() < retry_at_) return;
  if (!folder_) return open();
  // A member that does not serve yet may hold nothing, or a history that is not the cluster's.
  if (!replica.position().is_serving) return;
  const bool is_due = clock_.now() >= due_;
  if (!is_due && !(archiver_ && archiver_->needs_snapshot())) return check_archive();
  is_busy_ = true;
  const auto occasion = is_due ? backup::Occasion::schedule : backup::Occasion::gap;
  // The snapshot must hold every change that was acknowledged before now.
  replica.when_written([this, occasion] { thread_->post([this, occasion] { make(occasion); }); });
}

// Scripts that clean up by age delete files from under the server.
void Backups::check_archive() {
  if (!archiver_ || !archiver_->is_whole() || clock_.now() < check_at_) return;
  is_busy_ = true;
  thread_->post([this] {
    ENSURE(folder_.has_value());
    executor_.post([this, whole = folder_->check_archive()] {
      is_busy_ = false;
      check_at_ = clock_.now() + kCheckInterval;
      if (!whole && archiver_) archiver_->note_loss(whole.error());
    });
  });
}

void Backups::finish(replica::Replica& replica) {
  if (archiver_) replica.when_written([] {});
}

Backups::Report Backups::report() const {
  Report report = report_;
  if (!archiver_) return report;
  report.archived = archiver_->restorable_revision();
  if (report.error.empty()) report.error = archiver_->failure();
  return report;
}

void Backups::make(backup::Occasion occasion) {
  ENSURE(folder_.has_value());
  auto snapshot = folder_->add(backend_path_, occasion, clock_, is_cancelled_);
  // Delete old snapshots only after a new one was made successfully.
  const Status cleaned = snapshot ? folder_->keep_newest(config_.keep) : Status{};
  if (is_cancelled_) return;
  executor_.post([this, snapshot = std::move(snapshot), cleaned] { made(snapshot, cleaned); });
}

void Backups::made(const Result<backup::SnapshotInfo>& snapshot, const Status& cleaned) {
  is_busy_ = false;
  suspects_backend_ = !snapshot && snapshot.error().code == Code::data_loss;
  if (!snapshot) return failed(snapshot.error(), kRetryAfter);
  metrics_.last_success.set(seconds_of(clock_.wall()));
  report_ = report_of(*snapshot);
  if (snapshot->occasion == backup::Occasion::schedule) due_ = clock_.now() + config_.interval;
  if (archiver_) archiver_->note_snapshot(snapshot->point.index);
  log_.info("made a backup", {{"path", snapshot->path.string()}, {"size-bytes", snapshot->bytes}});
  if (!cleaned) {
    log_.warn("old backups could not be removed",
              {{"backup-dir", config_.dir}, {"error", cleaned.error().message}});
  }
}

void Backups::failed(const Error& error, std::chrono::nanoseconds retry_after) {
  metrics_.failures.add();
  report_.error = error.message;
  log_.error("the backup failed", {{"backup-dir", config_.dir}, {"error", error.message}});
  retry_at_ = clock_.now() + std::min(config_.interval, retry_after);
}

}  // namespace quorate
