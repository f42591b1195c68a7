// How long a watch or a wait is paused before it ends, if its user has lost the permission.
// Provisioning tools revoke a role and grant it again on every run.
#pragma once

#include <chrono>

namespace quorate::auth {

inline constexpr std::chrono::seconds kGracePeriod{30};

}  // namespace quorate::auth
