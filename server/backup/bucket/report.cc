#include "server/backup/bucket/report.h"

#include <algorithm>

namespace quorate::backup {
namespace {

// The time for which a listing counts as evidence, while the log grows and while it does not.
constexpr std::chrono::seconds kBusyEvidenceLife{60};
constexpr std::chrono::minutes kIdleEvidenceLife{61};

// A state that the bucket restores, and the last moment for which a listing says so.
struct Evidence {
  Point state;
  Clock::Steady expiry;
};

// During a rolling change of recipients, the operator has the keys of both.
bool needs_former_key(const UploadState& state) {
  const std::uint32_t own = state.policy.recipients;
  Progress restored = state.progress;
  if (state.lacks_objects()) restored = after_loss(restored, state.bucket.check->review);
  return own != 0 && restored.needs_other_key(own) &&
         std::ranges::none_of(state.peers.notes, [&](const Note& peer) {
           return peer.is_encrypting && peer.recipients != own;
         });
}

std::optional<Evidence> evidence_of_progress(const UploadState& state) {
  const Progress& progress = state.progress;
  if (!state.verified_at || !progress.snapshot || state.is_inconsistent()) return std::nullopt;
  Evidence found{progress.snapshot->end, *state.verified_at + kIdleEvidenceLife};
  if (const auto growth = state.timeline.next_growth(*state.verified_at)) {
    found.expiry = std::clamp(*growth, *state.verified_at + kBusyEvidenceLife, found.expiry);
  }
  if (!progress.is_whole()) return found;
  // A snapshot that is ahead of the changes does not restore the moments between the two.
  const bool awaits_changes = state.policy.is_continuous && progress.end != Index{} &&
                              state.spool.error.empty() && state.seen.spool_error.empty();
  found.state.index = awaits_changes ? progress.clean : std::max(found.state.index, progress.clean);
  found.state.revision = std::max(found.state.revision, progress.revision);
  return found;
}

// Unlike the progress, a listing also shows the changes before a gap or a loss. A later listing of
// another member does not look for them.
std::optional<Evidence> evidence_of(const UploadState& state) {
  const std::optional<Check>& check = state.bucket.check;
  const bool is_before_gap = state.bucket.phase == Phase::consistent &&
                             !state.progress.is_whole() && state.verified_at <= check->began;
  if ((is_before_gap || state.lacks_objects()) && check->review.newest) {
    return Evidence{check->review.newest->end, check->began + kBusyEvidenceLife};
  }
  return evidence_of_progress(state);
}

// The last time at which the cluster had nothing beyond `index`. The timeline begins at the start
// of this member, and the name of an object is no substitute. For example, an earlier release
// catches up at 12:00 and uploads the changes of 11:00 to 11:30 under the name 12:00.
// So the age of an earlier state is unknown until the next upload of changes, a few seconds later.
//
// With snapshots alone, the next upload may be a day away. Then the newest snapshot's time counts.
std::optional<Clock::Steady> time_of(Index index, const UploadState& state) {
  if (const auto time = state.timeline.last_time_at(index)) return time;
  const std::optional<Check>& check = state.bucket.check;
  if (state.policy.is_continuous || !check ||
      !check->review.progress.has_same_snapshot(state.progress)) {
    return std::nullopt;
  }
  const std::vector<Stored>& snapshots = check->review.snapshots;
  const auto base = std::find_if(snapshots.rbegin(), snapshots.rend(),
                                 [&](const Stored& each) { return each.end.index <= index; });
  if (base == snapshots.rend()) return std::nullopt;
  // The writer's clock may be ahead. The state is at least as old as its upload.
  return std::min(state.seen.now - (state.seen.wall - base->end.time), check->began - base->age);
}

}  // namespace

std::optional<Restorable> restorable(const UploadState& state, const Observation& seen) {
  const auto evidence = evidence_of(state);
  if (!evidence || needs_former_key(state) || state.has_clock_jumped(seen)) return std::nullopt;
  // If expired evidence cannot be renewed, the bucket may be gone.
  if (seen.now > evidence->expiry && !state.listing.error.empty()) return std::nullopt;
  const Index index = evidence->state.index;
  const auto time = time_of(index, state);
  if (!time) return std::nullopt;
  // Another member may have acknowledged an entry before this one knows that it is committed.
  const bool is_current = state.peers.is_informed && seen.has_leader &&
                          seen.now - state.ticked_at <= kPauseMax && seen.last_index <= index &&
                          !state.timeline.first_time_beyond(index);
  const Clock::Steady at =
      is_current ? seen.now : std::min(*time, seen.now - std::chrono::milliseconds{1});
  return Restorable{evidence->state.revision, seen.now - std::min(at, evidence->expiry)};
}

std::string error_of(const UploadState& state) {
  if (state.bucket.lacks_encryption) return kFollowsEncrypted;
  if (state.lacks_recipients()) return kLacksRecipients;
  for (const std::string* error :
       {&state.listing.error, &state.changes.error, &state.snapshots.error, &state.spool.error,
        &state.seen.spool_error}) {
    if (!error->empty()) return *error;
  }
  if (state.bucket.phase == Phase::lost) {
    return "uploaded objects are missing from the bucket's listing, or have an archive storage "
           "class. If this persists, check that the cluster has a leader, and that all members "
           "reach the same bucket";
  }
  if (state.progress.snapshot && !state.progress.is_whole()) {
    return "the archive has a gap, and waits for the next snapshot";
  }
  return needs_former_key(state) ? "until the next snapshot, a restore needs a former key" : "";
}

}  // namespace quorate::backup
