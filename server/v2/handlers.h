// The v2 API, over plain HTTP:
//
//   /v2/keys      keys.h        a request's parameters: key_request.h; watches too
//   /v2/members   members.h
//   /v2/stats     statistics.h
//   /v2/auth      users.h       logins: login.h; clients without a login: guests.h
#pragma once

#include "server/http/counted_call.h"
#include "server/net/http.h"
#include "server/v2/context.h"

namespace quorate::v2 {

// `head.path`: with escapes undone. Null when the path is none of these. A call about keys
// fills in `counted`, if that is given.
[[nodiscard]] net::ResponderPtr open_handler(Context& context, const net::RequestHead& head,
                                             net::ExchangePtr exchange,
                                             http::CountedCall* counted = nullptr);

}  // namespace quorate::v2
