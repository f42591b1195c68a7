// Keeps an update of a member's URLs from changing whether the member is a learner.
//
// Applying an update overwrites is_learner with the value in the entry, but leaves Raft's voters
// alone. etcd does the same, so applying must not change. The entry has to carry the right value
// instead, and only the leader knows it. Example: a follower sends an update of a learner while the
// leader commits the learner's promotion. Unchanged, that update would mark a voter as a learner.
//
// The leader appends a conf change only after it has applied all earlier ones. So its configuration
// at that moment is the one to which every member will apply the update.
#pragma once

#include "common/shared_bytes.h"
#include "server/raft/types.h"

namespace quorate::replica {

// `change` is a serialized raftpb.ConfChange. If it is an update, returns it with the is_learner
// that `conf` gives its member. Returns anything else unchanged.
[[nodiscard]] SharedBytes with_learner_flag(SharedBytes change, const raft::ConfState& conf);

}  // namespace quorate::replica
