#include "server/backup/bucket/upload_node.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "common/rng.h"
#include "server/backup/bucket/report.h"

namespace quorate::backup {
namespace {

constexpr std::chrono::seconds kRetryDelayMax{8};
constexpr std::chrono::seconds kSnapshotRetryDelayMax{64};  // each attempt is costly
// Doubles with each loss in a row, so that a listing that lags causes no series of snapshots.
constexpr std::chrono::seconds kRecheckDelay{10};

void sample_log(UploadState& state) {
  if (!state.peers.is_informed) return;
  const Observation& seen = state.seen;
  state.timeline.add(seen.now, std::max({seen.applied, seen.committed, state.peers_applied()}));
}

void begin_job(Job& job, const UploadState& state) {
  ENSURE(!job.began);
  job.began = state.seen.now;
  job.history = state.progress.history;
}

}  // namespace

StartId UploadActions::Changes::writer_up_to(Index end) const {
  const auto writer =
      std::ranges::find_if(writers, [&](const KnownStart& each) { return end <= each.last; });
  ENSURE(writer != writers.end());
  return writer->start;
}

UploadNode::UploadNode(UploadPolicy policy, const Note& saved, const Observation& seen, Log log)
    : state_{.policy = std::move(policy), .seen = seen, .starts = saved.starts},
      log_{std::move(log)} {
  meet(state_.starts,
       {state_.policy.start, KnownStart::kNoEnd, state_.policy.start, state_.policy.recipients});
  learn(saved.progress);
  state_.spool.before_gap = saved.before_gap;
}

UploadActions UploadNode::step(const Observation& seen, UploadEvent event) {
  observe(seen);
  std::visit([this](auto& each) { on(std::move(each)); }, event);
  if (!state_.spool.saving && std::exchange(state_.spool.wants_check, false)) {
    state_.spool.saving = state_.progress;
    actions_.check_spool = state_.note_to_save();
  }
  if (!state_.peers.round_began && std::exchange(state_.peers.wants_round, false)) {
    state_.peers.round_began = seen.now;
    actions_.send = state_.note();
  }
  return std::exchange(actions_, {});
}

// A follower may lag without knowing it, and a process that was paused may have lost its leader.
// So the timeline needs a round first.
void UploadNode::observe(const Observation& seen) {
  const bool has_jumped = state_.has_clock_jumped(seen);
  state_.seen = seen;
  if (has_jumped) forget_listings();
  if (!seen.has_leader) state_.peers.incomplete_since.reset();
  if (!seen.has_leader || has_jumped || seen.now - state_.ticked_at > kPauseMax) {
    state_.peers.is_informed = false;
  }
  sample_log(state_);
}

// ---- Events

void UploadNode::on(Tick /*event*/) {
  state_.ticked_at = state_.seen.now;
  state_.spool.wants_check |= !state_.spool.saving;
  state_.peers.wants_round |= !state_.peers.round_began && needs_round(state_);
  if (state_.listing.works_since && !state_.snapshots.began && !snapshot_needed(state_)) {
    actions_.discards_snapshots = std::exchange(state_.spool.has_leftovers, false);
  }
}

void UploadNode::on(Stop /*event*/) {
  state_.is_stopping = state_.spool.wants_check = true;
  state_.listing.next_at = state_.changes.next_at = {};
}

void UploadNode::on(NoteReceived event) {
  if (!is_peer(event.note)) return;
  hear(event.note, std::nullopt);
  std::erase_if(state_.peers.notes,
                [&](const Note& each) { return each.member == event.note.member; });
  state_.peers.notes.push_back(std::move(event.note));
}

void UploadNode::on(RoundEnded event) {
  UploadState::Peers& peers = state_.peers;
  const Observation& seen = state_.seen;
  ENSURE(peers.round_began.has_value());
  const Clock::Steady began = *std::exchange(peers.round_began, std::nullopt);
  if (seen.now - began > kPauseMax) return;
  std::erase_if(event.responses, [&](const Note& each) { return !is_peer(each); });
  for (const Note& peer : event.responses) hear(peer, began);
  peers.notes = std::move(event.responses);
  if (event.is_complete) {
    peers.incomplete_since.reset();
  } else if (!peers.incomplete_since || began - peers.round_ended > kPauseMax) {
    peers.incomplete_since = seen.now;
  }
  peers.round_ended = seen.now;
  // A leader without --backup-url never responds.
  const bool has_heard_leader = seen.is_leader || peers.incomplete_since < seen.now - kPauseMax ||
                                std::ranges::any_of(peers.notes, &Note::is_leader);
  peers.is_informed = seen.has_leader && (peers.is_informed || has_heard_leader);
  sample_log(state_);

  // Only notes that are newer than a listing tell who has written its objects.
  UploadState::Bucket& bucket = state_.bucket;
  const bool has_new_listing = bucket.next && bucket.next->ended && *bucket.next->ended <= began;
  if (has_new_listing) bucket.check = std::exchange(bucket.next, std::nullopt);
  if (has_new_listing || bucket.phase == Phase::diverged) compare_listing();

  if (!has_gap(state_)) {
    state_.spool.gap_since.reset();
  } else if (!state_.spool.gap_since && seen.has_leader && is_uploader(state_)) {
    state_.spool.gap_since = seen.now;
  }
  while (take(next_step(state_))) {
  }
}

void UploadNode::on(const SpoolChecked& event) {
  UploadState::Spool& spool = state_.spool;
  ENSURE(spool.saving.has_value());
  Progress saved = *std::exchange(spool.saving, std::nullopt);
  spool.error = event.spool ? "" : "the spool cannot be used: " + event.spool.error().message;
  if (event.spool) spool.state = *event.spool;
  if (event.spool && !can_fill_gap(state_)) {
    spool.before_gap = {};
    if (!spool.state.has_changes) state_.changes.error.clear();  // no retry will follow
  }
  if (!saved.has_same_epoch(state_.progress)) {
    spool.wants_check = true;
    return;
  }
  if (event.spool && saved.end != Index{}) saved.clean = event.spool->clean;
  learn(saved);
  const bool had_epoch = std::exchange(spool.has_epoch, true);
  state_.peers.wants_round |= state_.is_stopping || (!had_epoch && state_.bucket.check);
}

void UploadNode::on(Listed event) {
  std::optional<Check>& next = state_.bucket.next;
  const bool has_worked = state_.listing.works_since.has_value();
  if (!finish(state_.listing, event.review)) {
    next.reset();
    return state_.spool.gap_since.reset();
  }
  if (!has_worked) log_.info("reached the bucket", {{"backup-url", state_.policy.url}});
  if (!next) return;
  const bool lacks_encryption = event.review->follows_encrypted_history &&
                                !state_.progress.is_encrypted && !state_.progress.may_be_plain;
  if (!std::exchange(state_.bucket.lacks_encryption, lacks_encryption) && lacks_encryption) {
    ++actions_.failure_count;
    log_.error(kFollowsEncrypted, {{"backup-url", state_.policy.url}});
  }
  next->review = *std::move(event.review);
  next->ended = state_.seen.now;
}

void UploadNode::on(const UploadBegan& event) {
  state_.uploads.add(event.object);
}

void UploadNode::on(const ChangesUploaded& event) {
  if (!finish(state_.changes, event.object)) {
    // A corrupt segment within a gap must not hold up the newer changes.
    if (event.object.error().code == Code::data_loss) state_.spool.before_gap = {};
    return;
  }
  if (*event.object) add(state_.changes, **event.object);
  if (event.has_more) state_.changes.next_at = {};
}

void UploadNode::on(const SnapshotUploaded& event) {
  if (finish(state_.snapshots, event.object)) add(state_.snapshots, *event.object);
}

template <class T>
bool UploadNode::finish(Job& job, const Result<T>& result) {
  ENSURE(job.began.has_value());
  const Clock::Steady now = state_.seen.now;
  const std::chrono::nanoseconds took = now - *std::exchange(job.began, std::nullopt);
  if (result) {
    if (!job.error.empty() && &job != &state_.listing) {
      log_.info("the bucket accepts backups again");
    }
    // One slow request does not make slow requests usual.
    job.usual_time = std::min(took, 2 * job.usual_time + std::chrono::seconds{1});
    job.works_since = job.works_since.value_or(now);
    job.error.clear();
    job.failure_count = 0;
    state_.peers.wants_round = true;
    return true;
  }
  ++actions_.failure_count;  // each attempt, so that an alert can tell a lasting failure
  if (job.error != result.error().message) {
    log_.error("the backup to the bucket failed; retrying",
               {{"backup-url", state_.policy.url}, {"error", result.error().message}});
  }
  job.works_since.reset();
  job.error = result.error().message;
  const std::chrono::seconds delay{1 << std::min(job.failure_count++, 6)};
  job.next_at =
      now + std::min(delay, &job == &state_.snapshots ? kSnapshotRetryDelayMax : kRetryDelayMax);
  return false;
}

// ---- What the member learns

// A forced member reaches its former cluster until it has applied the removals.
bool UploadNode::is_peer(const Note& note) const {
  return note.place == state_.policy.place && (!state_.policy.is_forced || state_.seen.is_serving);
}

// A peer's objects are only as certain as the peer's last listing. A request may have waited for
// any time, so only a response can make the evidence newer; `asked_at` is when its round began.
void UploadNode::hear(const Note& peer, std::optional<Clock::Steady> asked_at) {
  meet(state_.starts, {peer.start, KnownStart::kNoEnd, state_.policy.start, peer.recipients});
  const Progress before = state_.progress;
  learn(peer.progress);
  if (state_.progress.end > before.end) state_.bucket.checked_end = state_.progress.end;
  std::optional<Clock::Steady> time;
  if (peer.verified_ago) time = asked_at.value_or(state_.seen.now) - *peer.verified_ago;
  if (!before.has_same_objects(state_.progress)) {
    state_.verified_at = std::min(state_.verified_at, time);
    for (std::optional<Check>* check : {&state_.bucket.check, &state_.bucket.next}) {
      if (*check) (*check)->verifies_at = std::min((*check)->verifies_at, time);
    }
  }
  if (asked_at && peer.progress.has_same_objects(state_.progress)) {
    state_.verified_at = std::max(state_.verified_at, time);
  }
}

void UploadNode::learn(const Progress& progress) {
  Progress& known = state_.progress;
  const Progress before = known;
  known.merge(progress);
  if (state_.policy.recipients != 0) known.is_encrypted = true;
  if (known.is_encrypted || known.may_be_plain) state_.bucket.lacks_encryption = false;
  if (known.is_encrypted && state_.lacks_recipients() && !before.is_encrypted) {
    ++actions_.failure_count;
    log_.error(kLacksRecipients, {{"backup-url", state_.policy.url}});
  }
  if (!known.has_same_epoch(before)) {
    forget_listings();
    state_.bucket.checked_end = known.end;
    state_.spool.has_epoch = false;
    state_.spool.before_gap = {};
  } else if (known.since > before.end && state_.spool.before_gap.end == Index{}) {
    state_.spool.before_gap = before;
  }
  // Another member has done the work that failed here.
  if (known.end != before.end) {
    state_.changes.error.clear();
    state_.spool.gap_since.reset();
  }
  if (!known.has_same_snapshot(before)) {
    state_.snapshots = {state_.snapshots.began, state_.snapshots.history};
  }
}

void UploadNode::add(const Job& upload, const Stored& object) {
  if (upload.history != state_.progress.history) return;
  if (object.after && can_fill_gap(state_) && *object.after == state_.spool.before_gap.end) {
    state_.spool.before_gap.add(object);
    if (!can_fill_gap(state_)) {
      log_.info("filled the gap in the archive", {{"backup-url", state_.policy.url}});
    }
  }
  Progress progress = state_.progress;
  progress.add(object);
  learn(progress);
  state_.spool.wants_check = true;
}

void UploadNode::forget_listings() {
  state_.bucket.phase = Phase::unlisted;
  state_.bucket.check = state_.bucket.next = std::nullopt;
  state_.verified_at.reset();
}

// A diverged listing is compared again after each round, because the peer that knows the writer of
// an object may come up much later.
void UploadNode::compare_listing() {
  UploadState::Bucket& bucket = state_.bucket;
  ENSURE(bucket.check.has_value());
  const Check& check = *bucket.check;
  const Review& review = check.review;
  const std::vector<Note> notes = state_.all_notes();
  if (state_.progress.history.empty() ||
      has_diverged(review, state_.progress, bucket.checked_end, notes)) {
    bucket.phase = state_.progress.history.empty() ? Phase::no_history : Phase::diverged;
    return;
  }
  learn(with_recipients(review, notes));
  bucket.checked_end = std::max(bucket.checked_end, review.progress.end);
  if (review.is_complete) {
    if (!state_.lacks_objects() && check.expected.is_whole()) bucket.loss_count = 0;
    state_.verified_at = std::max(state_.verified_at, check.verifies_at);
    bucket.phase = Phase::consistent;
  } else if (!state_.lacks_objects()) {
    bucket.recheck_at = state_.seen.now + kRecheckDelay * (1 << std::min(bucket.loss_count, 6));
    bucket.phase = Phase::incomplete;
  } else if (check.began >= bucket.recheck_at) {
    bucket.phase = Phase::lost;
  }
}

// ---- Steps

bool UploadNode::take(Step step) {
  UploadState::Bucket& bucket = state_.bucket;
  const Clock::Steady now = state_.seen.now;
  switch (step) {
    case Step::list:
      // A second listing looks for the same objects as the first. Newer ones may always be missing
      // from a listing that lags.
      begin_job(state_.listing, state_);
      bucket.next = state_.lacks_objects()
                        ? Check{bucket.check->expected, now, bucket.check->verifies_at}
                        : Check{state_.progress, now, now};
      actions_.list = UploadActions::List{bucket.next->expected, bucket.checked_end};
      return true;
    case Step::remove_expired: {
      const std::vector<Stored>& snapshots = bucket.check->review.snapshots;
      bucket.check->is_pruned = true;
      bucket.pruned_for = snapshots.back().end.time;
      actions_.remove = UploadActions::Remove{
          state_.progress.history, expired(snapshots, state_.policy.retention, state_.seen.wall),
          snapshots.back().end.index};
      return true;
    }
    case Step::fill_gap:
    case Step::upload_changes:
      begin_job(state_.changes, state_);
      state_.changes.next_at = now + kChangesInterval;
      actions_.upload_changes = UploadActions::Changes{
          step == Step::fill_gap ? state_.spool.before_gap : state_.progress, state_.writers()};
      actions_.upload_changes->progress.history = state_.progress.history;
      return true;
    case Step::upload_snapshot:
      begin_job(state_.snapshots, state_);
      state_.spool.has_leftovers = true;
      actions_.upload_snapshot = UploadActions::Snapshot{
          state_.progress, snapshot_needed(state_).value_or(Trigger::schedule)};
      return true;
    case Step::begin_history:
      begin_history();
      break;
    case Step::declare_loss:
      declare_loss();
      break;
    case Step::skip_gap:
      skip_gap();
      break;
    case Step::wait:
      return false;
  }
  // The peers hear of a changed history before anything is uploaded to it.
  state_.spool.wants_check = state_.peers.wants_round = true;
  return false;
}

void UploadNode::begin_history() {
  const std::string& url = state_.policy.url;
  const Review& review = state_.bucket.check->review;
  if (state_.bucket.phase == Phase::diverged) {
    log_.warn(
        "another copy of this cluster has written to its history in the bucket; that history stays "
        "until you delete it",
        {{"backup-url", url}, {"history", state_.progress.history}});
  } else if (review.other_histories > 0) {
    log_.warn(
        "the prefix has backups from another data directory; they stay until you delete them. If "
        "this server has lost its data, restore them with `quoratectl snapshot restore`",
        {{"backup-url", url}, {"histories", review.other_histories}});
  }
  // The id of a start is random. The time tells two copies of one process apart.
  const auto time = static_cast<std::uint64_t>(state_.seen.wall.time_since_epoch().count());
  const std::uint64_t id = Rng{state_.policy.start.value() ^ time}.next() >> 16;
  learn({state_.progress.epoch + 1, fmt::format("{:012x}", id)});
  log_.info("started a new history in the bucket",
            {{"backup-url", url}, {"history", state_.progress.history}});
}

void UploadNode::declare_loss() {
  const Review& review = state_.bucket.check->review;
  ++actions_.failure_count;
  ++state_.bucket.loss_count;
  log_.error(review.has_archived
                 ? "backups were moved to an archive storage class; uploading them again"
                 : "backups were deleted from the bucket; uploading them again",
             {{"backup-url", state_.policy.url}, {"history", state_.progress.history}});
  learn(after_loss(state_.progress, review));
}

void UploadNode::skip_gap() {
  const Progress next = after_gap(state_.progress, *state_.spool.state.since,
                                  {state_.seen.applied, state_.seen.revision, {}});
  if (state_.progress.end != Index{}) {
    ++actions_.gap_count;
    log_.warn("the archive has a gap; it resumes from the next snapshot",
              {{"backup-url", state_.policy.url},
               {"last-index-before", state_.progress.end.value()},
               {"last-index-in-gap", next.since.value()}});
  }
  learn(next);
}

}  // namespace quorate::backup
