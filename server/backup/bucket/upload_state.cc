#include "server/backup/bucket/upload_state.h"

#include <algorithm>

namespace quorate::backup {
namespace {

// With the interval of the changes and one round, a stand-in uploads a change within 10 seconds.
constexpr std::chrono::milliseconds kStallSlack{2500};
constexpr std::chrono::seconds kApplyLagMax{3};

// A failing member leaves the uploads to the others, and has another turn when its retry is due.
bool is_failing(const UploadState& state) {
  const auto behind_since = state.timeline.first_time_beyond(state.member.applied);
  const bool is_lagging = behind_since && state.now - *behind_since > kApplyLagMax;
  const bool is_snapshot_failing = !state.snapshots.error.empty() && !state.snapshots.began &&
                                   state.now < state.snapshots.retry_at + std::chrono::seconds{2};
  return !state.has_listed || !state.listing.error.empty() || state.listing.is_stalled(state.now) ||
         state.now < state.changes.retry_at || state.changes.is_stalled(state.now) ||
         is_snapshot_failing || is_lagging || state.member.is_corrupt ||
         !state.member.spool_error.empty() || !state.spool_error.empty();
}

// Expired evidence says nothing of later states. If it cannot be renewed, the bucket may be gone.
std::optional<Restorable> limited(const UploadState& state, Restorable found,
                                  Clock::Steady expiry) {
  if (state.now > expiry && !state.listing.error.empty()) return std::nullopt;
  found.at = std::min(found.at, expiry);
  return found;
}

std::optional<Restorable> restorable_by_claims(const UploadState& state) {
  const Progress& claims = state.progress;
  if (!state.confirmed_at || !claims.snapshot || state.is_in_dispute()) return std::nullopt;
  Point last = claims.snapshot->end;
  if (claims.is_whole()) {
    last.index = std::max(last.index, claims.clean);
    last.revision = std::max(last.revision, claims.revision);
  }
  Clock::Steady expiry = *state.confirmed_at + kIdleEvidenceLife;
  if (state.written_at) {
    expiry = std::clamp(*state.written_at, *state.confirmed_at + kBusyEvidenceLife, expiry);
  }
  // The time in an object's name is no substitute, because the writer's clock may be ahead.
  const auto time = state.timeline.last_time_at(last.index);
  return time ? limited(state, {last.revision, *time}, expiry) : std::nullopt;
}

// Unlike the claims, a listing also shows the changes before a gap. A later listing of another
// member does not look for them.
std::optional<Restorable> restorable_by_listing(const UploadState& state) {
  const std::optional<View>& view = state.view;
  if (!view || !view->is_accepted || !view->review.newest) return std::nullopt;
  if (!state.shortfall && state.confirmed_at > view->began) return std::nullopt;
  const Point& last = view->review.newest->end;
  const auto time = state.timeline.last_time_at(last.index);
  if (!time) return std::nullopt;
  return limited(state, {last.revision, *time}, view->began + kBusyEvidenceLife);
}

}  // namespace

bool Job::is_stalled(Clock::Steady now) const {
  return began && now - *began > kStallSlack + 2 * usual_time;
}

bool UploadState::is_evidence_old() const {
  if (!confirmed_at) return !progress.history.empty();
  const bool is_busy = written_at || is_listing_wanted;
  return now - *confirmed_at >= (is_busy ? kBusyListInterval : kIdleListInterval);
}

Note UploadState::note() const {
  Note own{.place = policy.place,
           .member = policy.member,
           .start = policy.start,
           .applied = member.applied,
           .spool_since = policy.is_continuous ? spool.since : std::nullopt,
           .has_leader = member.has_leader,
           .is_leader = member.is_leader,
           .is_encrypting = policy.recipients != 0,
           .is_continuous = policy.is_continuous,
           .is_failing = is_failing(*this),
           .is_snapshotting = snapshots.began.has_value(),
           .progress = progress,
           .witnesses = witnesses,
           .confirms_claims = true,
           .wants_listing = written_at && confirmed_at < now - kBusyListInterval,
           .is_in_dispute = is_in_dispute()};
  if (confirmed_at) own.confirmed_ago = std::chrono::ceil<Note::Duration>(now - *confirmed_at);
  return own;
}

std::optional<Restorable> restorable(const UploadState& state) {
  const auto claimed = restorable_by_claims(state);
  const auto listed = restorable_by_listing(state);
  return listed && (!claimed || listed->at > claimed->at) ? listed : claimed;
}

}  // namespace quorate::backup
