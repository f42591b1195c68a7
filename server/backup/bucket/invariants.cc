#include "server/backup/bucket/invariants.h"

#include <tuple>

namespace quorate::backup {

const char* broken_invariant(const Progress& before, const UploadState& state,
                             const UploadActions& actions) {
  const Progress& progress = state.progress;
  const UploadState::Bucket& bucket = state.bucket;
  const bool uploads = actions.upload_changes || actions.upload_snapshot;
  const std::pair<bool, const char*> rules[] = {
      {std::tie(progress.epoch, progress.history) >= std::tie(before.epoch, before.history),
       "the epoch never goes back"},
      {!progress.has_same_epoch(before) ||
           (progress.since >= before.since && progress.end >= before.end &&
            progress.clean >= before.clean && (progress.snapshot || !before.snapshot)),
       "the progress never goes back within an epoch"},
      {progress.since <= progress.end && progress.end <= progress.clean, "since <= end <= clean"},
      {state.spool.before_gap.end <= progress.end, "a skipped gap begins before the end"},
      {bucket.check.has_value() == (bucket.phase != Phase::unlisted),
       "a listing decides the phase"},
      {!bucket.check || (bucket.check->ended && bucket.check->expected.has_same_epoch(progress)),
       "that listing has ended, and is of the present epoch"},
      {!bucket.next || bucket.next->ended.has_value() != state.listing.began.has_value(),
       "the next listing either runs or has ended"},
      {state.verified_at <= state.seen.now, "no evidence comes from the future"},
      {!uploads || bucket.phase == Phase::consistent || state.lacks_objects(),
       "uploads need a listing without foreign objects"},
      {!uploads || state.spool.has_epoch, "uploads go only to a history that the spool names"},
      {!(uploads || actions.remove) || !state.lacks_recipients(),
       "a member without recipients leaves an encrypted history alone"},
      {!actions.remove || bucket.phase == Phase::consistent, "deletes need a consistent listing"},
      {!actions.remove || actions.remove->old.changes_end <= actions.remove->newest_snapshot,
       "the changes behind the newest snapshot stay"},
      {!state.is_stopping || !(actions.upload_snapshot || actions.remove || actions.gap_count > 0),
       "a member that stops only uploads changes"},
  };
  for (const auto& [holds, text] : rules) {
    if (!holds) return text;
  }
  return nullptr;
}

}  // namespace quorate::backup
