// Ties a JWT to its user's password. A restarted member does not know when a password was set, but
// this claim shows that it is still the same. etcd ignores the claim.
#pragma once

#include <string>
#include <string_view>

#include "server/auth/store.h"

namespace quorate::auth {

// Requires: `token` comes from JwtTokens::assign(), and is not signed yet.
[[nodiscard]] std::string with_password_claim(std::string_view token, const User& user);

// Store::is_revoked(), unless `token` has the claim for the user's current password.
// Requires: `token` was verified, if it is a JWT.
[[nodiscard]] bool is_login_revoked(const Store& store, const Identity& login,
                                    std::string_view token);

}  // namespace quorate::auth
