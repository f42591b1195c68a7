// Validates a grant of a permission, and tells whether it is in effect.
#pragma once

#include <cstdint>

#include "common/result.h"
#include "server/auth/fwd.h"

namespace quorate::auth {

class Store;

// An error if the request has no permission, or if its range can hold no key.
[[nodiscard]] Status check_grant(const etcdserverpb::AuthRoleGrantPermissionRequest& request);

// Applying a grant replaces only the role's first permission that begins at the key. Otherwise it
// adds a permission, even if the role has one for the same range, and then both count. For example,
// a role may read "a", and read and write the prefix "a". A grant of reading that prefix leaves the
// role with three permissions, and it may still write.
enum class GrantState : std::uint8_t {
  missing,
  in_effect,  // for this very range, the role has the granted rights and no others
  exceeded,   // a permission for this very range allows more
};
// Requires: check_grant() accepts the request.
[[nodiscard]] GrantState state_of_grant(
    const Store& store, const etcdserverpb::AuthRoleGrantPermissionRequest& request);

}  // namespace quorate::auth
