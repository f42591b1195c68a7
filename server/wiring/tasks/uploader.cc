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

// Together with a change of the uploader, a change is in the bucket within 10 seconds.
constexpr std::chrono::seconds kUploadInterval{4};
// Listings find deleted objects, and the objects of a copy of this cluster.
constexpr std::chrono::minutes kBusyListInterval{1};
constexpr std::chrono::hours kIdleListInterval{1};
constexpr std::chrono::seconds kUploadRetryMax{8};
// After an outage of the store, a member whose spool leaves no gap gets this long to notice its
// end.
constexpr std::chrono::seconds kGapDelay{30};
// A removed member never responds.
constexpr std::chrono::seconds kRoundMax{2};
constexpr std::size_t kWitnessesMax = 64;

constexpr const char* kBarred =
    "the history in the bucket is encrypted, so this member uploads nothing without "
    "--backup-recipients. Restart it with that flag. To end the encryption, give all members "
    "another prefix in --backup-url";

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

std::chrono::nanoseconds age_at(Clock::Wall now, Clock::Wall time) {
  return std::max(now - time, Clock::Wall::duration::zero());
}

}  // namespace

// Changes get few attempts, because another member may have a better way to the store.
Uploader::Uploader(const config::BackupConfig& config, backup::UploadSettings settings,
                   Index last_index, replica::BackendPort& backend, peer::Transport& peers,
                   metrics::Backup& metrics, Executor& executor, const Clock& clock, Log log)
    : config_{config},
      settings_{std::move(settings)},
      backend_{backend},
      peers_{peers},
      metrics_{metrics},
      executor_{executor},
      clock_{clock},
      log_{std::move(log)},
      changes_bucket_{bucket_of(config, 2, is_cancelled_)},
      snapshot_bucket_{bucket_of(config, 5, is_cancelled_)},
      snapshot_upload_{settings_, snapshot_bucket_, clock, is_cancelled_} {
  const backup::StartId start = settings_.origin.start;
  place_ = to_hex(settings_.origin.cluster) + ' ' + changes_bucket_.location().url();
  const Note saved = or_throw(backup::open_spool(settings_.spool, {start, last_index}, place_));
  witnesses_ = saved.witnesses;
  meet(start);
  learn(saved.progress);
  if (config_.is_continuous) {
    archiver_.emplace(backend_, start, spool_metrics_, executor_, clock_, log_);
    archiver_->begin(or_throw(backup::open_spool_writer(settings_.spool, config_.spool_bytes)));
  }
  peers_.respond_to_notes([this](std::string_view bytes) {
    if (const auto other = backup::parse_note(bytes)) hear(*other);
    return backup::encode_note(note());
  });
  note_safety();
  snapshot_thread_.post(make_this_thread_background);
  list();
}

Uploader::~Uploader() {
  peers_.respond_to_notes(nullptr);
  is_cancelled_ = true;
}

// ---- What the members know

Note Uploader::note() const {
  const bool is_snapshot_failing = !snapshots_.error.empty() && !is_snapshotting_ &&
                                   clock_.now() < snapshots_.retry_at + std::chrono::seconds{2};
  Note own{.place = place_,
           .member = settings_.origin.member,
           .start = settings_.origin.start,
           .is_encrypting = !settings_.recipients.empty(),
           .is_continuous = config_.is_continuous,
           .is_failing = !has_checked_ || !listing_.error.empty() || is_backend_damaged_ ||
                         is_snapshot_failing || clock_.now() < changes_.retry_at,
           .is_snapshotting = is_snapshotting_,
           .progress = progress_,
           .witnesses = witnesses_};
  if (archiver_ && spool_.since) own.spool_since = std::max(*spool_.since, spool_usable_since_);
  if (replica_ == nullptr) return own;
  const MemberId leader = replica_->raft_status().leader;
  own.applied = replica_->applied();
  // A member that does not serve yet may hold nothing, or a history that is not the cluster's.
  own.has_leader = leader != MemberId{} && replica_->position().is_serving;
  own.is_leader = leader == own.member;
  return own;
}

void Uploader::hear(const Note& other) {
  // A forced member reaches its former cluster until it has applied the removals.
  const bool is_leaving =
      settings_.is_forced && (replica_ == nullptr || !replica_->position().is_serving);
  if (other.place != place_ || is_leaving) return;
  meet(other.start);
  learn(other.progress);
}

void Uploader::meet(backup::StartId start) {
  const auto known = std::ranges::find(witnesses_, start, &backup::Witness::start);
  if (known != witnesses_.end() && known->during == settings_.origin.start) return;
  if (known != witnesses_.end()) witnesses_.erase(known);
  witnesses_.push_back({.start = start, .during = settings_.origin.start});
  if (witnesses_.size() <= kWitnessesMax) return;
  const bool is_own = witnesses_.front().start == settings_.origin.start;
  witnesses_.erase(witnesses_.begin() + (is_own ? 1 : 0));
}

void Uploader::learn(const Progress& progress) {
  const Progress before = progress_;
  const bool was_barred = is_barred();
  progress_.merge(progress);
  if (!settings_.recipients.empty()) progress_.is_encrypted = true;
  if (is_barred() && !was_barred) {
    metrics_.failures.add();
    log_.error(kBarred, {{"backup-url", config_.url}});
  }
  const auto time_of = [](const std::optional<backup::Stored>& snapshot) {
    return snapshot ? snapshot->end.time : Clock::Wall{};
  };
  if (progress_.epoch != before.epoch || progress_.history != before.history) {
    is_foreign_ = false;
    trusted_.reset();
    safe_at_.reset();
    spool_.clean = {};
  }
  if (time_of(progress_.scheduled) != time_of(before.scheduled)) {
    due_ = clock_.now() + config_.interval - age_at(clock_.wall(), time_of(progress_.scheduled));
  }
  // Another member has done the work.
  if (progress_.end > before.end) changes_.error.clear();
  if (time_of(progress_.snapshot) != time_of(before.snapshot)) snapshots_ = {};
}

// ---- Each second

void Uploader::tick(replica::Replica& replica, const std::optional<backup::Point>& settled) {
  replica_ = &replica;
  if (archiver_) {
    // An idle member writes nothing into its spool.
    const bool is_spooled = settled && archiver_->run() && archiver_->run()->end == settled->index;
    archiver_->tick(is_spooled ? std::nullopt : settled);
  }
  keep_spool();
  note_safety();
  const Clock::Steady now = clock_.now();
  if (!listing_.error.empty() && !is_busy_ && now >= listing_.retry_at) list();
  if (awaited_ > 0 && now - round_at_ >= kRoundMax) end_round();
  if (has_work()) begin_round();
  if (has_leftovers_ && has_checked_ && !is_snapshotting_ && !snapshot_needed()) {
    has_leftovers_ = false;
    snapshot_thread_.post([this] { (void)snapshot_upload_.discard(); });
  }
}

// Saves the note, trims the spool and looks into it, unless nothing has changed.
void Uploader::keep_spool() {
  const Note own{.place = place_,
                 .progress = progress_,
                 .witnesses = witnesses_,
                 .machine = settings_.machine};
  std::string bytes = backup::encode_note(own);
  std::string inputs =
      bytes + (archiver_ && archiver_->run() ? to_hex(archiver_->run()->end) : std::string{"-"});
  if (is_keeping_ || inputs == kept_) return;
  is_keeping_ = true;
  spool_thread_.post([this, own, bytes, inputs, must_save = bytes != saved_] {
    const Status saved = must_save ? backup::save_note(settings_.spool, own) : Status{};
    // A full disk refuses the note, and needs the trimming most.
    auto state = backup::trim_spool(settings_.spool, saved ? own.progress.clean : Index{},
                                    config_.spool_bytes);
    if (!saved) state = saved.error();
    executor_.post([this, progress = own.progress, bytes, inputs, state]() mutable {
      is_keeping_ = false;
      spool_error_ = state ? "" : "the spool cannot be used: " + state.error().message;
      if (!state) return;
      saved_ = std::move(bytes);
      kept_ = std::move(inputs);
      spool_ = *state;
      if (progress.end != Index{}) progress.clean = state->clean;
      learn(progress);
      note_safety();
    });
  });
}

void Uploader::note_safety() {
  const Clock::Steady now = clock_.now();
  const auto note_state = [&](Clock::Wall time) {
    safe_at_ = std::max(safe_at_, std::optional{now - age_at(clock_.wall(), time)});
  };
  if (progress_.snapshot) {
    const backup::Point& snapshot = progress_.snapshot->end;
    const Note own = note();
    note_state(snapshot.time);
    safe_revision_ = snapshot.revision;
    Index safe = snapshot.index;
    if (progress_.is_whole()) {
      safe = std::max(safe, progress_.clean);
      safe_revision_ = std::max(safe_revision_, progress_.revision);
      if (spool_.waits_since && backup::can_continue(own, progress_))
        note_state(*spool_.waits_since);
    }
    if (own.has_leader && own.applied <= safe) safe_at_ = now;
  }
  metrics_.bucket_age.set(safe_at_ ? std::chrono::duration<double>(now - *safe_at_).count()
                                   : std::numeric_limits<double>::infinity());
  metrics_.spool_bytes.set(static_cast<double>(spool_.bytes));
}

std::optional<backup::Occasion> Uploader::snapshot_needed() const {
  return backup::snapshot_needed(progress_, replica_->applied(), clock_.now() >= due_,
                                 settings_.recipients_checksum());
}

bool Uploader::is_barred() const {
  return progress_.is_encrypted && settings_.recipients.empty();
}

bool Uploader::has_work() const {
  const bool has_changes = archiver_ && (spool_.waits_since || progress_.end == Index{});
  return has_changes || snapshot_needed() || is_foreign_ ||
         clock_.now() - checked_at_ >= kIdleListInterval;
}

// ---- A round

void Uploader::begin_round() {
  if (awaited_ > 0) return;
  const std::string bytes = backup::encode_note(note());
  const auto others = peers_.peers();
  notes_.clear();
  round_at_ = clock_.now();
  awaited_ = others.size();
  if (others.empty()) return end_round();
  for (const auto& other : others) {
    peers_.exchange_notes(other.id, bytes, [this, round = round_](std::string_view response) {
      if (round != round_) return;
      // A member of etcd, of an earlier release, or without --backup-url has no note.
      if (auto heard = backup::parse_note(response); heard && heard->place == place_) {
        hear(*heard);
        notes_.push_back(std::move(*heard));
      }
      if (--awaited_ == 0) end_round();
    });
  }
}

void Uploader::end_round() {
  ++round_;
  awaited_ = 0;
  notes_.push_back(note());
  if (backup::choose_uploader(notes_, progress_) == settings_.origin.member) return step();
  listed_at_.reset();
  trusted_.reset();
  is_foreign_ = false;
  checked_at_ = clock_.now();
}

void Uploader::step() {
  const Clock::Steady now = clock_.now();
  if (is_busy_ || !listing_.error.empty() || is_barred()) return;
  const Note own = note();
  if (progress_.history.empty() || is_foreign_) {
    if (own.has_leader) begin_history();
    return;
  }
  if (!listed_at_ || now - *listed_at_ >= kBusyListInterval) return list();
  if (archiver_ && !backup::can_continue(own, progress_)) return continue_changes();
  if (archiver_ && spool_.waits_since && now >= std::max(upload_at_, changes_.retry_at)) {
    upload_changes();
  }
  const auto occasion = snapshot_needed();
  if (occasion && own.has_leader && now >= snapshots_.retry_at &&
      std::ranges::none_of(notes_, &Note::is_snapshotting)) {
    upload_snapshot(*occasion);
  }
}

// ---- The steps

void Uploader::list() {
  is_busy_ = true;
  changes_thread_.post([this, known = progress_, from = trusted_.value_or(progress_.end)] {
    Result<backup::Listing> listing = backup::Listing{};
    std::size_t earlier = 0;
    if (!known.history.empty()) {
      listing = changes_bucket_.list({settings_.origin.cluster, known.history}, from);
    } else if (const auto content = changes_bucket_.content()) {
      earlier = content->histories.size();
    } else {
      listing = content.error();
    }
    executor_.post(
        [this, known, listing, earlier, skew = changes_bucket_.client().transport().skew()] {
          earlier_histories_ = earlier;
          if (listing && skew && !has_checked_) log_.warn(*skew, {{"backup-url", config_.url}});
          listed(known, listing);
        });
  });
}

void Uploader::listed(const Progress& known, const Result<backup::Listing>& listing) {
  is_busy_ = false;
  if (!listing) return failed(listing_, listing.error());
  checked_at_ = clock_.now();
  // Such a listing came from no round, and only shows that the store works.
  if (!std::exchange(has_checked_, true) || !listing_.error.empty()) {
    log_.info("reached the bucket", {{"backup-url", config_.url}});
    listing_ = {};
    listed_at_.reset();
    works_since_ = clock_.now();
    checked_at_ -= kIdleListInterval;  // also an idle uploader compares the bucket with its notes
    if (replica_ != nullptr) begin_round();
    return;
  }
  if (known.epoch != progress_.epoch) return;
  std::vector<Note> notes = notes_;
  notes.push_back(note());
  const auto found = backup::review(known, *listing, trusted_.value_or(known.end), notes);
  is_foreign_ = found.finding == backup::Finding::foreign;
  if (is_foreign_) return;
  if (found.finding == backup::Finding::lost) {
    metrics_.failures.add();
    log_.error("backups were deleted from the bucket; uploading them again",
               {{"backup-url", config_.url}, {"history", known.history}});
  }
  learn(found.progress);
  listed_at_ = clock_.now();
  trusted_ = found.progress.end;
  tidy(listing->snapshots);
  begin_round();
}

void Uploader::begin_history() {
  if (is_foreign_) {
    log_.warn(
        "another copy of this cluster has written to its history in the bucket; that history stays "
        "until you delete it",
        {{"backup-url", config_.url}, {"history", progress_.history}});
  } else if (earlier_histories_ > 0) {
    log_.warn(
        "the prefix has backups from another data directory; they stay until you delete them. If "
        "this server has lost its data, restore them with `quoratectl snapshot restore`",
        {{"backup-url", config_.url}, {"histories", earlier_histories_}});
  }
  learn({progress_.epoch + 1, backup::random_history()});
  listed_at_ = clock_.now();
  log_.info("began a history in the bucket",
            {{"backup-url", config_.url}, {"history", progress_.history}});
  keep_spool();
  begin_round();
}

// This member's spool does not go on where the bucket ends.
void Uploader::continue_changes() {
  const Note own = note();
  const bool could_another = std::ranges::any_of(
      notes_, [&](const Note& each) { return backup::can_continue(each, progress_); });
  if (!own.has_leader || !own.spool_since ||
      own.applied < std::max(progress_.clean, *own.spool_since) ||
      (could_another && clock_.now() - works_since_ < kGapDelay)) {
    return;
  }
  const Progress next = backup::after_gap(progress_, *own.spool_since,
                                          {own.applied, replica_->store().revision(), {}});
  if (progress_.end != Index{}) {
    metrics_.archive_gaps.add();
    log_.warn("the archive has a gap; it goes on from the next snapshot",
              {{"backup-url", config_.url},
               {"last-index-before", progress_.end.value()},
               {"last-index-in-gap", next.since.value()}});
  }
  learn(next);
  trusted_ = next.end;
  begin_round();
}

void Uploader::upload_changes() {
  is_busy_ = true;
  // Ticks come about once a second, and a step follows a tick.
  upload_at_ = clock_.now() + kUploadInterval - std::chrono::milliseconds{200};
  changes_thread_.post([this, progress = progress_]() mutable {
    auto packed = backup::pack_changes(settings_.spool, progress, settings_.recipients);
    Status sent = packed ? Status{} : packed.error();
    if (packed && *packed) {
      backup::Stored& object = (*packed)->object;
      object.writer = settings_.origin.start;
      const auto place =
          changes_bucket_.place_of({settings_.origin.cluster, progress.history}, object);
      sent = changes_bucket_.client().put(place.key, (*packed)->bytes);
      progress.add(object);
    }
    executor_.post([this, sent, progress, has_more = packed && *packed && (*packed)->has_more] {
      is_busy_ = false;
      if (!sent && sent.error().code == Code::data_loss) spool_usable_since_ = replica_->applied();
      if (!sent) return failed(changes_, sent.error());
      succeeded(changes_);
      learn(progress);
      keep_spool();
      if (has_more) upload_at_ = {};
      begin_round();
    });
  });
}

void Uploader::upload_snapshot(backup::Occasion occasion) {
  if (is_backend_damaged_) {
    return failed(snapshots_,
                  {Code::unavailable, "this member is damaged, so it makes no more snapshots"});
  }
  is_snapshotting_ = has_leftovers_ = true;
  // The snapshot must hold every change that was acknowledged before now.
  replica_->when_written([this, occasion, progress = progress_] {
    snapshot_thread_.post([this, occasion, progress] {
      executor_.post([this, progress, snapshot = snapshot_upload_.send(progress, occasion)] {
        uploaded_snapshot(progress, snapshot);
      });
    });
  });
}

void Uploader::uploaded_snapshot(Progress progress, const Result<backup::Stored>& snapshot) {
  is_snapshotting_ = false;
  if (!snapshot) replica_->snapshot_failed(snapshot.error());
  if (!snapshot) return failed(snapshots_, snapshot.error());
  succeeded(snapshots_);
  const auto place =
      snapshot_bucket_.place_of({settings_.origin.cluster, progress.history}, *snapshot);
  log_.info("uploaded a snapshot", {{"url", place.url()}, {"size-bytes", snapshot->bytes}});
  progress.add(*snapshot);
  learn(progress);
  if (snapshot->occasion == backup::Occasion::schedule) due_ = clock_.now() + config_.interval;
  keep_spool();
  note_safety();
  // Retention goes by a listing that shows the new snapshot.
  listed_at_.reset();
  tidy_at_ = {};
  checked_at_ = clock_.now() - kIdleListInterval;
  begin_round();
}

// A bucket that refuses deletes may be meant to, so a failure here is only a warning.
void Uploader::tidy(const std::vector<backup::Stored>& snapshots) {
  auto old = backup::expired(snapshots, {config_.keep, config_.age_max}, clock_.wall());
  const bool is_after_snapshot = tidy_at_ == Clock::Steady{};
  if (snapshots.empty() || clock_.now() < tidy_at_ ||
      (old.snapshots.empty() && !is_after_snapshot)) {
    return;
  }
  tidy_at_ = clock_.now() + kIdleListInterval;
  snapshot_thread_.post([this, old = std::move(old), newest = snapshots.back().end.index,
                         history = progress_.history] {
    const Status removed =
        snapshot_bucket_.remove({settings_.origin.cluster, history}, old, newest);
    if (removed || is_cancelled_) return;
    log_.warn("old backups could not be removed",
              {{"backup-url", config_.url}, {"error", removed.error().message}});
  });
}

void Uploader::failed(Attempts& attempts, const Error& error) {
  metrics_.failures.add();  // each attempt, so that an alert can tell a lasting failure from a slip
  if (attempts.error != error.message) {
    log_.error("the backup to the bucket failed; it is tried again",
               {{"backup-url", config_.url}, {"error", error.message}});
  }
  attempts.error = error.message;
  // Each attempt at a snapshot is costly.
  const std::chrono::seconds longest =
      &attempts == &snapshots_ ? 8 * kUploadRetryMax : kUploadRetryMax;
  const std::chrono::seconds delay{1 << std::min(attempts.failure_count++, 6)};
  attempts.retry_at = clock_.now() + std::min(delay, longest);
}

void Uploader::succeeded(Attempts& attempts) {
  if (!attempts.error.empty()) log_.info("the bucket takes backups again");
  attempts = {};
}

Uploader::Report Uploader::report() const {
  Report report{progress_.snapshot, {}, {}, {}};
  if (safe_at_) {
    report.revision = safe_revision_;
    report.age = clock_.now() - *safe_at_;
  }
  const bool has_gap = progress_.snapshot && !progress_.is_whole();
  for (const std::string& error :
       {std::string{is_barred() ? kBarred : ""}, listing_.error, changes_.error, snapshots_.error,
        spool_error_,
        std::string{has_gap ? "the archive has a gap, and waits for the next snapshot" : ""}}) {
    if (report.error.empty()) report.error = error;
  }
  return report;
}

}  // namespace quorate
