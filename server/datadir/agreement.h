// Checks at start-up that the WAL and the backend belong together. A person or a disk
// can break each of these rules, so the errors are messages for the operator.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/datadir/roster.h"
#include "server/raft/node.h"

namespace quorate::datadir {

// Advice for when a member's files cannot be used. Append it to a message without a full stop.
inline constexpr std::string_view kReplaceAdvice =
    ". If you cannot recover the right files, start this member with an empty data directory and "
    "--join, which names a client URL of another member; for a single member, restore a snapshot, "
    "or as a last resort table.db with --skip-hash-check";

// Nothing if the WAL does not reach that entry.
[[nodiscard]] std::optional<Term> term_at(const raft::Restored& raft, Index index);

// Checks that Raft could have written the WAL's terms and its commit index.
[[nodiscard]] Status check_log(const Layout& place, const raft::Restored& raft);

// Checks that the WAL continues the backend. The backend's last entry has the index `raft.applied`
// and the term `backend_term`.
[[nodiscard]] Status check_continuation(const Layout& place, const raft::Restored& raft,
                                        Term backend_term);

// Checks that the backend knows the members that the WAL's first entries added.
[[nodiscard]] Status check_initial_members(const Layout& place, const raft::Restored& raft,
                                           const Roster& roster);

// Checks that no lease is stored twice, and that the compacted revision is far from overflowing.
// The error says what is corrupt, but does not name the file.
[[nodiscard]] Status check_buckets(const std::vector<replica::BucketChange>& buckets);

// True at the first start after `snapshot restore`, until the member has heard of a leader.
[[nodiscard]] inline bool is_just_restored(const raft::Restored& raft) {
  return raft.start_index != Index{} && raft.hard_state.term == Term{1};
}

}  // namespace quorate::datadir
