// Tells how clients use a v2 store. None of these functions counts in the statistics.
#pragma once

#include "server/v2store/store.h"

namespace quorate::v2store {

[[nodiscard]] bool has_authentication(const Store& store);
// True if the role guest exists, and may read no key.
[[nodiscard]] bool has_guest_without_reads(const Store& store);
// True if the store has keys, recent events of keys, or authentication.
[[nodiscard]] bool is_used(const Store& store);

}  // namespace quorate::v2store
