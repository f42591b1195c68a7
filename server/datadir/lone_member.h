// --force-new-cluster: a member goes on alone when the others are lost for good.
#pragma once

#include "common/result.h"
#include "server/datadir/roster.h"
#include "server/membership/members.h"
#include "server/raft/node.h"

namespace quorate::datadir {

// Returns what to append to the log: it counts all entries as committed, makes `self` a voter and
// removes all other members. There may be no entries. `self` is added if the log does not know it
// yet. The error is a clause that says why this cannot work.
//
// etcd drops what is not known as committed. But a member learns that late: an entry that the
// others had acknowledged to a client may be the last one here.
//
// Requires: `roster` is that at the end of the log, and `self` was not removed.
[[nodiscard]] Result<raft::Persist> leave_alone(const membership::Member& self, Roster roster,
                                                const raft::Restored& raft);

}  // namespace quorate::datadir
