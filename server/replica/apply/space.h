// What a request adds to the store: how the quota is kept.
#pragma once

#include <cstdint>

#include "server/replica/apply/command.h"
#include "server/v2/store/tree.h"

namespace quorate::replica {

// About so many bytes, as etcd counts them; 0 for what adds nothing. A transaction costs what its
// dearer branch puts, in transactions within it too.
[[nodiscard]] std::uint64_t space_cost(const Request& request);

// The same for a request of version 2, at most.
[[nodiscard]] std::uint64_t space_cost(const v2store::Command& request);
// True if the request changes a node that exists, and does not make it larger. A full store still
// takes it, so that a client can renew its lock.
[[nodiscard]] bool fits_in_place(const v2store::Command& request, const v2store::Tree& tree);

// What no member applies while there is an alarm about space.
[[nodiscard]] bool needs_space(const Request& request);

// What no member applies while there is an alarm about damage.
[[nodiscard]] bool is_blocked_by_corrupt_alarm(const Request& request);

}  // namespace quorate::replica
