// The uploader's next step, from what the bucket, the spool and the peers show. Pure.
#pragma once

#include "server/backup/bucket/upload_state.h"

namespace quorate::backup {

// The first row that applies is the step. Every member takes the first two, the uploader all.
// A member that stops only uploads its last changes, and lists first if it must.
enum class Step : std::uint8_t {
  list,             // the last listing is missing, old or inconsistent
  fill_gap,         // another member has skipped changes that this spool has
  begin_history,    // there is none, or it has diverged
  declare_loss,     // two listings lacked objects
  remove_expired,   // a fresh listing is consistent, and has a new or an expired snapshot
  skip_gap,         // no member that reaches the bucket continues its changes
  upload_changes,   // the spool has some
  upload_snapshot,  // by the schedule, after a gap or a loss, or for new recipients
  wait,
};

// Requires: a round has just ended.
[[nodiscard]] Step next_step(const UploadState& state);

// False if no step can be due, and the peers have nothing to tell. An idle cluster has no rounds.
[[nodiscard]] bool needs_round(const UploadState& state);
[[nodiscard]] bool is_uploader(const UploadState& state);
// True if this member's spool does not continue the changes in the bucket.
[[nodiscard]] bool has_gap(const UploadState& state);
// True if the spool has the rest of a gap that was skipped, and retention has not passed that gap.
[[nodiscard]] bool can_fill_gap(const UploadState& state);
// Nothing if no snapshot is needed.
[[nodiscard]] std::optional<Trigger> snapshot_needed(const UploadState& state);

}  // namespace quorate::backup
