#include "server/backup/bucket/upload_state.h"

#include <algorithm>

namespace quorate::backup {
namespace {

// With the interval of the changes and one round, a stand-in uploads a change within 10 seconds.
constexpr std::chrono::milliseconds kStallSlack{2500};
constexpr std::chrono::seconds kApplyLagMax{3};

bool is_stalled(const Job& job, Clock::Steady now) {
  return job.began && now - *job.began > kStallSlack + 2 * job.usual_time;
}

// A failing member leaves the uploads to the others, and has another turn when its retry is due.
bool is_failing(const UploadState& state) {
  if (!state.listing.works_since) return true;
  const Observation& seen = state.seen;
  const auto behind_since = state.timeline.first_time_beyond(seen.applied);
  const bool is_lagging = behind_since && seen.now - *behind_since > kApplyLagMax;
  const bool are_changes_failing =
      state.changes.failure_count > 0 && seen.now < state.changes.next_at;
  const bool is_snapshot_failing = !state.snapshots.error.empty() && !state.snapshots.began &&
                                   seen.now < state.snapshots.next_at + std::chrono::seconds{2};
  return is_stalled(state.listing, seen.now) || is_stalled(state.changes, seen.now) ||
         are_changes_failing || is_snapshot_failing || is_lagging || seen.is_corrupt ||
         !seen.spool_error.empty() || !state.spool.error.empty();
}

}  // namespace

bool UploadState::lacks_recipients() const {
  return (progress.is_encrypted || bucket.lacks_encryption) && policy.recipients == 0;
}

bool UploadState::lacks_objects() const {
  return bucket.phase == Phase::incomplete || bucket.phase == Phase::lost;
}

bool UploadState::is_inconsistent() const {
  return lacks_objects() || bucket.phase == Phase::diverged;
}

Index UploadState::peers_applied() const {
  Index highest;
  for (const Note& peer : peers.notes) highest = std::max(highest, peer.applied);
  return highest;
}

bool UploadState::has_clock_jumped(const Observation& later) const {
  return std::chrono::abs((later.wall - seen.wall) - (later.now - seen.now)) > kPauseMax;
}

bool UploadState::has_stopped() const {
  return is_stopping && !peers.round_began && !spool.saving && !changes.began && !snapshots.began &&
         !(listing.began && spool.state.has_changes);
}

Note UploadState::note() const {
  Note own{.place = policy.place,
           .member = policy.member,
           .start = policy.start,
           .applied = seen.applied,
           .spool_since = policy.is_continuous ? spool.state.since : std::nullopt,
           .has_leader = seen.has_leader,
           .is_leader = seen.is_leader,
           .is_encrypting = policy.recipients != 0,
           .is_continuous = policy.is_continuous,
           .is_failing = is_failing(*this),
           .is_snapshotting = snapshots.began.has_value(),
           .progress = progress,
           .starts = starts,
           .verifies = true,
           .is_inconsistent = is_inconsistent(),
           .recipients = policy.recipients,
           .tells_uploads = true,
           .uploads = uploads};
  if (!verified_at) return own;
  own.verified_ago = std::chrono::ceil<Note::Duration>(seen.now - *verified_at);
  own.wants_listing = own.verified_ago > kBusyListInterval && timeline.next_growth(*verified_at);
  return own;
}

std::vector<Note> UploadState::all_notes() const {
  std::vector<Note> notes = peers.notes;
  notes.push_back(note());
  return notes;
}

// Example: a member restarts in a network partition, and uploads its spool. The peers have not met
// this start, so they would take its objects for a copy's, and begin a new history. But they have
// met the start that received those entries. A writer also stands for its recipients (review.h).
std::vector<KnownStart> UploadState::writers() const {
  std::vector<KnownStart> own;
  for (const KnownStart& each : starts) {
    const bool is_earlier = each.start == each.during && each.start != policy.start;
    if (is_earlier && peers.notes.empty() && each.recipients == policy.recipients) {
      own.push_back(each);
    }
  }
  own.push_back({policy.start});
  return own;
}

Note UploadState::note_to_save() const {
  return {.place = policy.place,
          .progress = progress,
          .starts = starts,
          .machine = policy.machine,
          .before_gap = spool.before_gap};
}

}  // namespace quorate::backup
