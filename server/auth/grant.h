// Validates a grant of a permission, whatever the roles are.
#pragma once

#include "common/result.h"
#include "server/auth/fwd.h"

namespace quorate::auth {

// An error if the request has no permission, or if its range can hold no key.
[[nodiscard]] Status check_grant(const etcdserverpb::AuthRoleGrantPermissionRequest& request);

}  // namespace quorate::auth
