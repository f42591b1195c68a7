// The members of the cluster as a data directory knows them, before a replica runs.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/result.h"
#include "server/membership/members.h"
#include "server/raft/node.h"
#include "server/replica/base/ports.h"

namespace quorate::datadir {

struct Roster {
  raft::ConfState conf;
  membership::Members members;
  std::string cluster_version{};  // of the backend
  std::size_t learners_max = 1;   // --max-learners

  // Changes both fields as the replica does when it applies the entry. Ignores entries that are not
  // conf changes, and conf changes that the replica would refuse.
  void apply(const raft::Entry& entry);
};

// The voters that the first entries of a cluster's log add. Empty if the log begins later.
[[nodiscard]] std::vector<MemberId> initial_members_in(const std::vector<raft::Entry>& entries);

// The roster at `raft.applied`, read from the backend's buckets. The error says what is corrupt.
[[nodiscard]] Result<Roster> read_roster(const raft::Restored& raft,
                                         const std::vector<replica::BucketChange>& buckets);

// The roster once the whole WAL is applied.
[[nodiscard]] Roster at_log_end(Roster roster, const raft::Restored& raft);

}  // namespace quorate::datadir
