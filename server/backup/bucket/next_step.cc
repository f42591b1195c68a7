#include "server/backup/bucket/next_step.h"

#include <algorithm>

#include "server/backup/bucket/report.h"

namespace quorate::backup {
namespace {

// A new history, a loss and a gap cannot be taken back, and an unreachable member may know better.
// So each waits this long for such a member.
constexpr std::chrono::seconds kPeerWait{30};
constexpr std::chrono::seconds kGapWait{5};
// A peer's note may lag behind the peer's upload, so a divergence must last for another round.
constexpr std::chrono::milliseconds kDivergenceWait{1500};
// Without a listing, the uploader would overlook the objects of a copy of its cluster.
constexpr std::chrono::minutes kUploadWithoutListingMax{2};
constexpr std::chrono::minutes kDeleteWithoutListingMax{1};
// A longer plan gets a new snapshot, because each listing and each restore reads all of it. With
// the default interval, a plan has at most 21,600 objects.
constexpr std::size_t kPlanLengthMax = 25'000;

Note uploader_of(const UploadState& state) {
  const std::vector<Note> notes = state.all_notes();
  return *std::ranges::find(notes, choose_uploader(notes, state.progress), &Note::member);
}

bool has_heard_peers(const UploadState& state) {
  const auto& since = state.peers.incomplete_since;
  return state.seen.has_leader && (!since || state.seen.now - *since >= kPeerWait);
}

bool has_fresh_listing(const UploadState& state) {
  const std::optional<Check>& check = state.bucket.check;
  return check &&
         std::max(check->ended, state.verified_at) >= state.seen.now - kUploadWithoutListingMax;
}

bool may_upload(const UploadState& state) {
  return (state.bucket.phase == Phase::consistent || state.lacks_objects()) &&
         has_fresh_listing(state) && state.spool.has_epoch;
}

// Only the uploader may change the recipients, because it also replaces the newest snapshot.
bool has_usual_recipients(const UploadState& state) {
  const std::optional<Stored>& snapshot = state.progress.snapshot;
  return !state.lacks_recipients() &&
         (!snapshot || snapshot->recipients == state.policy.recipients);
}

bool should_fill_gap(const UploadState& state) {
  return can_fill_gap(state) && has_usual_recipients(state);
}

// A peer's listing does not tell this member whether retention has passed the gap.
bool has_own_fresh_listing(const UploadState& state) {
  const std::optional<Check>& check = state.bucket.check;
  return check && check->ended >= state.seen.now - kUploadWithoutListingMax;
}

bool has_uploads(const UploadState& state) {
  return !state.lacks_recipients() &&
         (state.spool.state.has_changes ||
          (state.seen.has_leader && (snapshot_needed(state) || has_gap(state))));
}

// Each member lists once in an epoch. Later it has the uploader's listings, unless they are
// suspicious.
bool is_listing_due(const UploadState& state, bool is_responsible) {
  const std::optional<Check>& check = state.bucket.check;
  if (!check || !state.listing.error.empty()) return true;
  const Clock::Steady now = state.seen.now;
  const auto has_passed = [&](Clock::Steady time) { return check->began < time && time <= now; };
  if (state.lacks_objects() && has_passed(state.bucket.recheck_at)) return true;
  if (state.spool.gap_since && has_passed(*state.spool.gap_since + kPeerWait)) return true;
  // Only a listing shows that such a fault has ended, so then even an idle member lists often.
  const bool is_suspicious = state.is_inconsistent() || state.bucket.lacks_encryption ||
                             std::ranges::any_of(state.peers.notes, &Note::is_inconsistent) ||
                             (state.progress.snapshot && !restorable(state, state.seen));
  if (is_suspicious && now - check->began >= kBusyListInterval) return true;
  // Retention follows each snapshot, and needs a listing with it.
  const bool is_consistent = state.bucket.phase == Phase::consistent;
  const std::optional<Stored>& snapshot = state.progress.snapshot;
  if (is_consistent && snapshot && snapshot->writer == state.policy.start &&
      !check->review.progress.has_same_snapshot(state.progress)) {
    return true;
  }
  if (should_fill_gap(state) && !has_own_fresh_listing(state)) return true;
  if (!is_responsible) return false;
  if (has_uploads(state) && !has_fresh_listing(state)) return true;
  if (!is_consistent) return false;
  if (!state.verified_at) return true;
  const bool is_busy = state.timeline.next_growth(*state.verified_at) ||
                       std::ranges::any_of(state.peers.notes, &Note::wants_listing);
  return now - *state.verified_at >= (is_busy ? kBusyListInterval : kIdleListInterval);
}

bool is_retention_due(const UploadState& state, const Check& check) {
  const std::vector<Stored>& snapshots = check.review.snapshots;
  return state.bucket.phase == Phase::consistent && !check.is_pruned && check.review.newest &&
         check.ended >= state.seen.now - kDeleteWithoutListingMax &&
         (snapshots.back().end.time != state.bucket.pruned_for ||
          !expired(snapshots, state.policy.retention, state.seen.wall).snapshots.empty());
}

// The listing proves that the bucket has worked while the others had their time to continue.
bool may_skip_gap(const UploadState& state, const Check& check) {
  const Progress& progress = state.progress;
  const std::optional<Index>& since = state.spool.state.since;
  if (!state.seen.has_leader || !since || state.seen.applied < std::max(progress.clean, *since)) {
    return false;
  }
  const bool might_another_continue =
      state.peers.incomplete_since || std::ranges::any_of(state.peers.notes, [&](const Note& peer) {
        return peer.is_continuous &&
               (!peer.spool_since || can_continue(peer.spool_since, progress));
      });
  return progress.end == Index{} || !might_another_continue ||
         (state.spool.gap_since && check.began >= *state.spool.gap_since + kPeerWait);
}

bool are_changes_due(const UploadState& state) {
  return state.spool.state.has_changes && !has_gap(state) && state.changes.is_ready(state.seen.now);
}

// A gap needs a snapshot behind it, so wait a moment for the gap. But a spool that stays unusable
// must not end the snapshots too.
bool is_snapshot_due(const UploadState& state) {
  const bool awaits_gap = state.spool.gap_since > state.seen.now - kGapWait;
  return snapshot_needed(state) && state.seen.has_leader && !awaits_gap &&
         state.listing.error.empty() && state.snapshots.is_ready(state.seen.now) &&
         std::ranges::none_of(state.peers.notes, &Note::is_snapshotting);
}

bool may_list(const UploadState& state) {
  return state.listing.is_ready(state.seen.now) && !state.bucket.next;
}

// The peers may be stopping too.
Step last_step(const UploadState& state) {
  if (!are_changes_due(state) || !has_usual_recipients(state)) return Step::wait;
  if (!has_fresh_listing(state)) return may_list(state) ? Step::list : Step::wait;
  return may_upload(state) ? Step::upload_changes : Step::wait;
}

}  // namespace

Step next_step(const UploadState& state) {
  if (state.is_stopping) return last_step(state);
  const bool is_responsible = is_uploader(state);
  if (may_list(state) && is_listing_due(state, is_responsible)) return Step::list;
  if (should_fill_gap(state) && may_upload(state) && has_own_fresh_listing(state) &&
      state.changes.is_ready(state.seen.now)) {
    return Step::fill_gap;
  }
  if (!is_responsible || state.lacks_recipients() || !state.bucket.check) return Step::wait;
  const Check& check = *state.bucket.check;
  const Phase phase = state.bucket.phase;
  const bool needs_history =
      phase == Phase::no_history ||
      (phase == Phase::diverged && check.ended <= state.seen.now - kDivergenceWait);
  if (needs_history && has_heard_peers(state)) return Step::begin_history;
  if (phase == Phase::lost && has_heard_peers(state)) return Step::declare_loss;
  if (!may_upload(state)) return Step::wait;
  if (is_retention_due(state, check)) return Step::remove_expired;
  if (has_gap(state) && may_skip_gap(state, check)) return Step::skip_gap;
  if (are_changes_due(state)) return Step::upload_changes;
  return is_snapshot_due(state) ? Step::upload_snapshot : Step::wait;
}

bool needs_round(const UploadState& state) {
  const bool is_behind = !state.peers.is_informed || state.peers_applied() > state.seen.applied;
  return (state.seen.has_leader && is_behind) || state.bucket.next || state.is_inconsistent() ||
         state.spool.state.has_changes || has_gap(state) || snapshot_needed(state) ||
         should_fill_gap(state) || is_listing_due(state, true);
}

bool is_uploader(const UploadState& state) {
  return uploader_of(state).member == state.policy.member;
}

bool has_gap(const UploadState& state) {
  return state.policy.is_continuous && !can_continue(state.spool.state.since, state.progress);
}

bool can_fill_gap(const UploadState& state) {
  const Index gap_end = state.progress.since;
  const std::optional<Check>& check = state.bucket.check;
  const bool has_expired = check && !check->review.snapshots.empty() &&
                           check->review.snapshots.front().end.index >= gap_end;
  return state.policy.is_continuous && state.spool.before_gap.end < gap_end && !has_expired &&
         can_continue(state.spool.state.since, state.spool.before_gap);
}

std::optional<Trigger> snapshot_needed(const UploadState& state) {
  const Progress& progress = state.progress;
  const Observation& seen = state.seen;
  if (seen.applied < progress.since) return std::nullopt;
  if (!progress.snapshot) return Trigger::schedule;
  // A new snapshot must sort behind this one, or a restore would not use it.
  const Stored& newest = *progress.snapshot;
  if (std::pair{seen.applied, seen.wall} <= order_of(newest.end)) return std::nullopt;
  // The interval counts from the state in the snapshot, however long its upload took. A time in the
  // future comes from a wrong clock.
  const auto age = seen.wall - (progress.scheduled ? progress.scheduled->end.time : Clock::Wall{});
  if (seen.applied > newest.end.index && std::chrono::abs(age) >= state.policy.interval) {
    return Trigger::schedule;
  }
  const std::optional<Check>& check = state.bucket.check;
  const bool is_plan_long = state.bucket.phase == Phase::consistent &&
                            check->review.plan_length > kPlanLengthMax &&
                            check->review.progress.has_same_snapshot(progress);
  // The keys of this member's recipients alone must restore the newest state.
  const std::uint32_t recipients = state.policy.recipients;
  const bool needs_key = newest.recipients != recipients ||
                         (progress.needs_other_key(recipients) && seen.applied >= progress.end);
  if (!progress.is_whole() || needs_key || is_plan_long) return Trigger::gap;
  return std::nullopt;
}

}  // namespace quorate::backup
