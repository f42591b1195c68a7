// The only part of the explorer that looks inside a raft::Node.
#pragma once

#include <cstdint>

#include "server/raft/node.h"

namespace quorate::sim::explorer {

// The random numbers of a node depend only on its id and term, so that equal states have equal
// futures, and a trace replays exactly.
[[nodiscard]] inline Rng rng_of(MemberId id, Term term) {
  return Rng{term.value() * 16 + id.value()};
}

// The copy draws from rng_of().
[[nodiscard]] raft::Node copy_of(const raft::Node& node);
// Hashes all that decides the node's future, except for its settings.
[[nodiscard]] std::uint64_t fingerprint_of(const raft::Node& node);

}  // namespace quorate::sim::explorer
