// Turns the Authorization header and the client's certificate into the context of a call.
#pragma once

#include <optional>

#include "common/callback.h"
#include "common/result.h"
#include "server/auth/identity.h"
#include "server/http/authorization.h"
#include "server/net/http.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {
struct Services;
}

namespace quorate::v3::plain {

using http::BasicLogin;

// A malformed login has the empty name, which no user has.
[[nodiscard]] std::optional<BasicLogin> basic_login_of(const net::Headers& headers);

// With the token, unless the scheme is Basic.
[[nodiscard]] CallContext call_context_of(const net::RequestHead& head);

// Calls back with the user, or with an empty identity while authentication is off. A password that
// was right before costs a digest, and `done` then runs at once. No log entry is written.
//
// The identity has the auth revision from before the check. So a call fails with
// etcd_error::kOldAuthRevision() if the password changes before the call takes effect.
void check_password(Services& services, const BasicLogin& login,
                    Callback<void(Result<auth::Identity>)> done);

}  // namespace quorate::v3::plain
