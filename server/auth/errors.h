// The errors about passwords and tokens that common/etcd_error.h lacks, mostly with etcd's texts.
#pragma once

#include "common/etcd_error.h"

namespace quorate::auth {

[[nodiscard]] Error no_password_user();
[[nodiscard]] Error password_too_long();
[[nodiscard]] Error password_with_zero();  // not in etcd, which accepts such passwords

// Errors in --auth-token, at start-up.
[[nodiscard]] Error invalid_options();
[[nodiscard]] Error missing_key();
[[nodiscard]] Error key_mismatch();
// The server can check tokens but not make them.
[[nodiscard]] Error verify_only();

}  // namespace quorate::auth
