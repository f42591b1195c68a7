// Checks at the start that the log, the table and the flags belong together. A person or a disk can
// break each of these rules, so the errors are sentences.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/datadir/roster.h"
#include "server/raft/node.h"

namespace quorate::datadir {

// The next step when a member's files cannot be used. It follows a sentence without a full stop.
inline constexpr std::string_view kReplaceAdvice =
    ". If you cannot put the right files back, remove this member from its cluster and add it "
    "again with an empty data directory; for a single member, restore a snapshot";

// The next step when a directory is etcd's.
inline constexpr std::string_view kMoveFromEtcdAdvice =
    "To move its data, stop the clients, run `quoratectl snapshot save FILE` against etcd, and "
    "then "
    "`quoratectl snapshot restore FILE --data-dir NEW` with each member's --name and --initial-* "
    "flags. The keys and users of version 2 do not move this way";

// Nothing if the log does not reach that entry.
[[nodiscard]] std::optional<Term> term_at(const raft::Restored& raft, Index index);

// The log's terms and its commit index are those that Raft can have written.
[[nodiscard]] Status check_log(const Layout& place, const raft::Restored& raft);

// The log continues the table, whose last entry is `raft.applied` of `table_term`.
[[nodiscard]] Status check_continuation(const Layout& place, const raft::Restored& raft,
                                        Term backend_term);

// The table knows the members that the log began with.
[[nodiscard]] Status check_founders(const Layout& place, const raft::Restored& raft,
                                    const Roster& roster);

// The small tables hold nothing twice, and no revision that cannot be counted on from. The error
// says only what is damaged.
[[nodiscard]] Status check_buckets(const std::vector<replica::BucketChange>& buckets);

// `self` has the id of the directory, and the name and the peer URLs of the flags. Fails if those
// are another member's: two processes would then vote under one id.
[[nodiscard]] Status check_not_copied(const Layout& place, const membership::Member& self,
                                      const Roster& roster);

}  // namespace quorate::datadir
