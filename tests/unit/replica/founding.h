// How a cluster's history begins: with the entries that add its first members.
#pragma once

#include <vector>

#include "server/raft/node.h"

namespace quorate::replica::testing {

// The log that every initial member has on its disk before it starts.
[[nodiscard]] raft::Persist founding_log(const std::vector<MemberId>& initial_members);

}  // namespace quorate::replica::testing
