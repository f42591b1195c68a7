// --force-new-cluster: a member goes on alone when the others are lost for good.
#pragma once

#include "common/clock.h"
#include "common/result.h"
#include "server/datadir/roster.h"
#include "server/membership/members.h"
#include "server/raft/node.h"

namespace quorate::datadir {

// Returns the batch to append to the WAL. It marks all entries as committed, makes `self` a voter
// and removes all other members. The batch may have no entries. `self` is added if the WAL does not
// know it yet. The error is a clause that says why this cannot work.
//
// etcd drops the entries that are not known to be committed. But a member learns of a commit late:
// its last entry may be a write that the leader has already acknowledged to a client.
//
// Requires: `roster` is the roster at the end of the WAL, and `self` was not removed.
[[nodiscard]] Result<raft::Persist> leave_alone(const membership::Member& self, Roster roster,
                                                const raft::Restored& raft, Clock::Wall now);

}  // namespace quorate::datadir
