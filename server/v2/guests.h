// Guests are clients without a login. While v3 authentication is on, v2 serves them only if
// --enable-v2 was given. A member refuses them before it proposes anything, so the flag never
// changes what a log entry does.
#pragma once

#include <string_view>

#include "common/callback.h"
#include "common/log/log.h"
#include "server/net/http.h"
#include "server/v2/context.h"
#include "server/v2/login.h"

namespace quorate::v2 {

inline constexpr std::string_view kClosedToGuests =
    "Insufficient credentials: v3 authentication is on. Log in as root, or start the server with "
    "--enable-v2 to serve the v2 API without credentials";

[[nodiscard]] bool serves_guests(const Context& context);

// A follower may not have applied `auth enable` or a new password yet, although root has had the
// response. A v2 entry names no user, so applying it checks nothing. A guest could then still write
// a key, and the old password could set another. So such changes wait for a read index.
[[nodiscard]] bool may_lag(const Context& context);
// True if guests are served only because this member knows of no v3 authentication, and it may lag.
[[nodiscard]] bool may_have_missed_closing(const Context& context);

// Calls `serve` if guests are served or the client has any login. Otherwise responds with 401.
void require_login_if_closed(Context& context, const Credentials& credentials,
                             net::ExchangePtr exchange, Callback<void()> serve);
// Opens a handler that ignores the request body and applies require_login_if_closed().
[[nodiscard]] net::ResponderPtr open_guest_handler(Context& context, const net::RequestHead& head,
                                                   net::ExchangePtr exchange,
                                                   Callback<void(net::Exchange&)> respond);

// Call at the end of every turn. Warns at the start and after `auth enable` if guests are served.
void warn_of_guests(Context& context, const Log& log);

}  // namespace quorate::v2
