#include "server/wiring/tasks/uploader.h"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <utility>

#include "common/sys/thread_priority.h"
#include "common/text/hex.h"
#include "server/replica/replica.h"

namespace quorate {
namespace {

using backup::Note;
using backup::Progress;

// A removed member never responds.
constexpr std::chrono::seconds kRoundMax{2};
constexpr std::chrono::seconds kLastUploadMax{5};

template <class T>
T or_throw(Result<T> result) {
  if (!result) throw std::runtime_error{"--backup-url cannot be used: " + result.error().message};
  return *std::move(result);
}

backup::BucketFolder bucket_of(const config::BackupConfig& config, int attempt_count,
                               const std::atomic<bool>& is_cancelled) {
  return {or_throw(s3::parse_location(config.url)),
          {.is_cancelled = [&is_cancelled] { return is_cancelled.load(); },
           .attempt_count = attempt_count,
           .silence_max = std::chrono::seconds{attempt_count * 6}}};
}

}  // namespace

// Changes and listings get few attempts, because another member may have a better route.
Uploader::Uploader(const config::BackupConfig& config, backup::UploadSettings settings,
                   Index last_index, ArchiveGate& gate, peer::Transport& peers,
                   metrics::Backup& metrics, Executor& executor, const Clock& clock, Log log)
    : config_{config},
      settings_{std::move(settings)},
      start_{settings_.origin.start, last_index},
      gate_{gate},
      peers_{peers},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)},
      listing_bucket_{bucket_of(config, 2, is_cancelled_)},
      changes_bucket_{bucket_of(config, 2, is_cancelled_)},
      snapshot_bucket_{bucket_of(config, 5, is_cancelled_)},
      snapshot_upload_{settings_, snapshot_bucket_, clock, is_cancelled_} {
  const backup::UploadPolicy policy{
      .url = config_.url,
      .place = to_hex(settings_.origin.cluster) + ' ' + changes_bucket_.location().url(),
      .machine = settings_.machine,
      .member = settings_.origin.member,
      .start = start_.id,
      .recipients = settings_.recipients_checksum(),
      .is_continuous = config_.is_continuous,
      .is_forced = settings_.is_forced,
      .interval = config_.interval,
      .retention = {config_.keep, config_.age_max}};
  const Note saved = or_throw(backup::open_spool(settings_.spool, start_, policy.place));
  if (config_.is_continuous) {
    archiver_.emplace(start_.id, config_.unsynced_bytes_max, spool_metrics_, executor_, clock_,
                      log_);
    gate.add(*archiver_);
    archiver_->begin(or_throw(backup::open_spool_writer(settings_.spool, config_.spool_bytes)));
  }
  node_.emplace(policy, saved, observe(), log_);
  peers_.respond_to_notes([this](std::string_view bytes) {
    step(backup::NoteReceived{backup::parse_note(bytes).value_or(Note{})});
    return backup::encode_note(node_->state().note());
  });
  snapshot_thread_.post(make_this_thread_background);
  step(backup::Tick{});
}

// The note in the spool may be a second old, and then lacks the last uploads.
Uploader::~Uploader() {
  peers_.respond_to_notes(nullptr);
  is_cancelled_ = true;
  spool_thread_.stop();
  (void)backup::save_note(settings_.spool, start_, node_->state().note_to_save());
}

void Uploader::tick(replica::Replica& replica, const std::optional<backup::Point>& settled) {
  replica_ = &replica;
  if (archiver_) {
    archiver_->tick(settled);
    if (!archiver_->is_open() && !archiver_->is_busy()) reopen_spool();
  }
  if (round_ && clock_.now() >= round_->deadline) end_round();
  step(backup::Tick{});
  metrics_.spool_bytes.set(static_cast<double>(node_->state().spool.state.bytes));
}

void Uploader::begin_stop(replica::Replica& replica) {
  replica_ = &replica;
  stop_deadline_ = clock_.now() + kLastUploadMax;
  stop_index_ = replica.applied();
}

bool Uploader::continue_stop() {
  if (!archiver_ || !stop_deadline_ || has_given_up_ || node_->state().has_stopped()) return false;
  if (clock_.now() >= *stop_deadline_) {
    has_given_up_ = true;
    log_.warn("the last upload has timed out; the bucket may lack the newest changes");
    return false;
  }
  if (gate_.last_index() >= stop_index_ && !node_->state().is_stopping) {
    archiver_->tick(std::nullopt);  // syncs the spool
    if (archiver_->is_busy() && archiver_->write_error().empty()) return true;
    step(backup::Stop{});
    if (round_) end_round();
  }
  return !node_->state().has_stopped();
}

Uploader::Report Uploader::report() const {
  const backup::UploadState& state = node_->state();
  return {state.progress.snapshot, backup::restorable(state, observe()), backup::error_of(state),
          state.bucket.lacks_encryption};
}

void Uploader::show_age() const {
  const auto found = backup::restorable(node_->state(), observe());
  metrics_.bucket_age.set(found ? std::chrono::duration<double>(found->age).count()
                                : std::numeric_limits<double>::infinity());
}

backup::Observation Uploader::observe() const {
  backup::Observation seen{
      .now = clock_.now(), .wall = clock_.wall(), .is_corrupt = is_backend_corrupt_};
  if (archiver_) seen.spool_error = archiver_->write_error();
  if (replica_ == nullptr) return seen;
  const MemberId leader = replica_->raft_status().leader;
  seen.applied = replica_->applied();
  seen.committed = replica_->node().commit_index();
  seen.last_index = replica_->node().last_index();
  seen.revision = replica_->store().revision();
  seen.is_serving = replica_->position().is_serving;
  seen.has_leader = leader != MemberId{} && seen.is_serving;
  seen.is_leader = leader == settings_.origin.member;
  return seen;
}

void Uploader::step(backup::UploadEvent event) {
  const backup::UploadActions actions = node_->step(observe(), std::move(event));
  metrics_.failures.add(actions.failure_count);
  metrics_.archive_gaps.add(actions.gap_count);
  metrics_.encryption_dropped.set(node_->state().bucket.lacks_encryption ? 1 : 0);
  if (actions.check_spool) check_spool(*actions.check_spool);
  if (actions.list) {
    listing_thread_.post([this, what = *actions.list] { post(backup::Listed{list(what)}); });
  }
  if (actions.upload_changes) {
    changes_thread_.post([this, what = *actions.upload_changes] { post(upload_changes(what)); });
  }
  if (actions.discards_snapshots) {
    snapshot_thread_.post([this] { (void)snapshot_upload_.discard(); });
  }
  if (actions.remove) snapshot_thread_.post([this, what = *actions.remove] { remove(what); });
  if (actions.upload_snapshot) upload_snapshot(*actions.upload_snapshot);
  if (actions.send) begin_round(*actions.send);
}

void Uploader::post(backup::UploadEvent event) {
  executor_.post([this, event = std::move(event)]() mutable { step(std::move(event)); });
}

// ---- The peers

// A member that stops has left its peers.
void Uploader::begin_round(const Note& own) {
  const auto others = peers_.peers();
  if (others.empty() || stop_deadline_) return post(backup::RoundEnded{{}, !stop_deadline_});
  round_ = Round{{}, others.size(), clock_.now() + kRoundMax};
  const std::uint64_t number = ++round_number_;
  const std::string bytes = backup::encode_note(own);
  for (const auto& other : others) {
    peers_.exchange_notes(other.id, bytes, [this, number](std::string_view response) {
      if (!round_ || number != round_number_) return;
      // A member of etcd, or one without --backup-url, has no note.
      if (auto heard = backup::parse_note(response); heard && !heard->place.empty()) {
        round_->result.responses.push_back(*std::move(heard));
      } else {
        round_->result.is_complete = false;
      }
      if (--round_->awaited == 0) end_round();
    });
  }
}

void Uploader::end_round() {
  Round ended = *std::exchange(round_, std::nullopt);
  if (ended.awaited > 0) ended.result.is_complete = false;
  step(std::move(ended.result));
}

// ---- The spool

// An idle member touches no file. Its writer notices deleted files with the next change.
void Uploader::check_spool(const Note& saved) {
  std::string bytes = backup::encode_note(saved);
  const auto written =
      archiver_ && archiver_->run() ? std::optional{archiver_->run()->end} : std::nullopt;
  const backup::Job& snapshots = node_->state().snapshots;
  const bool must_save = bytes != saved_note_;
  if (idle_spool_ && written == idle_spool_end_ && !must_save && !snapshots.began &&
      snapshots.error.empty()) {
    return post(backup::SpoolChecked{*idle_spool_});
  }
  auto checked = [this, bytes = std::move(bytes),
                  written](const Result<backup::TrimmedSpool>& trimmed) {
    idle_spool_.reset();
    saved_note_ = trimmed ? bytes : "";
    if (!trimmed) return step(backup::SpoolChecked{trimmed.error()});
    if (trimmed->is_cut) {
      archiver_->close({Code::aborted, "files of the spool were deleted or are corrupt"});
    } else if (!trimmed->state.has_changes) {
      idle_spool_ = trimmed->state;
      idle_spool_end_ = written;
    }
    step(backup::SpoolChecked{trimmed->state});
  };
  spool_thread_.post([this, saved, written, must_save, checked = std::move(checked)] {
    const Status noted = must_save ? backup::save_note(settings_.spool, start_, saved) : Status{};
    // A full disk refuses the note, and needs the trimming most.
    auto trimmed = backup::trim_spool(settings_.spool, noted ? saved.progress.clean : Index{},
                                      written, config_.spool_bytes, saved.before_gap.clean);
    if (!noted) trimmed = noted.error();
    executor_.post([checked, trimmed = std::move(trimmed)] { checked(trimmed); });
  });
}

// The changes wait in the archiver meanwhile. The next look into the spool shows what is missing.
void Uploader::reopen_spool() {
  if (std::exchange(is_reopening_, true)) return;
  spool_thread_.post([this] {
    auto opened = backup::open_spool_writer(settings_.spool, config_.spool_bytes);
    executor_.post([this, writer = std::move(opened)]() mutable {
      is_reopening_ = false;
      if (!writer) return;
      log_.warn("the backup spool was changed by another program; writing new files",
                {{"path", settings_.spool.string()}, {"error", archiver_->write_error()}});
      saved_note_.clear();
      archiver_->begin(*std::move(writer));
    });
  });
}

// ---- The bucket

Result<backup::Review> Uploader::review_prefix() {
  const auto content = listing_bucket_.content();
  if (!content) return content.error();
  return backup::Review{.other_histories = content->histories.size()};
}

// A history has far more changes than snapshots, so its changes count only if it has no snapshot.
Result<bool> Uploader::follows_encrypted_history(const backup::Review& own) {
  const auto content = listing_bucket_.content();
  if (!content) return content.error();
  for (const backup::HistoryFolder& folder : content->histories) {
    if (folder.history == own.progress.history) continue;
    auto listing = listing_bucket_.list(folder, backup::KnownStart::kNoEnd);
    if (listing && listing->snapshots.empty()) listing = listing_bucket_.list(folder, Index{});
    if (!listing) return listing.error();
    if (backup::was_encrypted_before(*listing, own.snapshots)) return true;
  }
  return false;
}

Result<backup::Review> Uploader::list(const backup::UploadActions::List& list) {
  const auto review_history = [&]() -> Result<backup::Review> {
    auto listing = listing_bucket_.list(folder_of(list.expected.history),
                                        backup::first_to_list(list.expected, list.checked_end));
    if (!listing) return listing.error();
    return backup::review(list.expected, list.checked_end, *std::move(listing));
  };
  auto review = list.expected.history.empty() ? review_prefix() : review_history();
  if (review && !list.expected.is_encrypted && !list.expected.may_be_plain) {
    const auto follows = follows_encrypted_history(*review);
    if (!follows) return follows.error();
    review->follows_encrypted_history = *follows;
    review->progress.may_be_plain = !*follows;
  }
  if (review && !std::exchange(has_checked_skew_, true)) {
    const auto& skew = listing_bucket_.client().transport().skew();
    if (skew) log_.warn(*skew, {{"backup-url", config_.url}});
  }
  return review;
}

backup::ChangesUploaded Uploader::upload_changes(const backup::UploadActions::Changes& changes) {
  const Progress& progress = changes.progress;
  auto packed = backup::pack_changes(settings_.spool, progress, settings_.recipients);
  if (!packed) return {packed.error()};
  if (!*packed) return {};
  backup::Stored& object = (*packed)->object;
  object.writer = changes.writer_up_to(object.end.index);
  object.recipients = settings_.recipients_checksum();
  post(backup::UploadBegan{object});
  const auto place = changes_bucket_.place_of(folder_of(progress.history), object);
  const Status sent = changes_bucket_.client().put(place.key, (*packed)->bytes);
  if (!sent) return {sent.error()};
  return {std::optional{object}, (*packed)->has_more};
}

void Uploader::upload_snapshot(const backup::UploadActions::Snapshot& snapshot) {
  if (is_backend_corrupt_) {
    return post(backup::SnapshotUploaded{
        Error{Code::unavailable, "this member's data is corrupt, so it takes no more snapshots"}});
  }
  const auto send = [this, snapshot] {
    auto sent = snapshot_upload_.send(
        snapshot.progress, snapshot.trigger,
        [this](const backup::Stored& object) { post(backup::UploadBegan{object}); });
    if (sent) {
      const auto place = snapshot_bucket_.place_of(folder_of(snapshot.progress.history), *sent);
      log_.info("uploaded a snapshot", {{"url", place.url()}, {"size-bytes", sent->bytes}});
    } else {
      executor_.post([this, error = sent.error()] { replica_->snapshot_failed(error); });
    }
    post(backup::SnapshotUploaded{std::move(sent)});
  };
  // The snapshot must hold every change that was acknowledged before now.
  replica_->when_written([this, send] { snapshot_thread_.post(send); });
}

// A bucket that refuses deletes may be meant to, so a failure here is only a warning.
void Uploader::remove(const backup::UploadActions::Remove& remove) {
  const Status removed =
      snapshot_bucket_.remove(folder_of(remove.history), remove.old, remove.newest_snapshot);
  if (removed || is_cancelled_) return;
  log_.warn("failed to remove old backups",
            {{"backup-url", config_.url}, {"error", removed.error().message}});
}

}  // namespace quorate
