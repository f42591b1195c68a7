// How a cluster's history begins: with the entries that add its first members.
#pragma once

#include <vector>

#include "server/raft/node.h"

namespace quorate::replica::testing {

// The log that every founder has on its disk before it starts.
[[nodiscard]] raft::Persist founding_log(const std::vector<MemberId>& founders);

}  // namespace quorate::replica::testing
