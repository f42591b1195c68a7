// Counts the calls of the v2 API for Inspect.Activity.
#pragma once

#include "server/http/counted_call.h"
#include "server/net/http.h"

namespace quorate::v3 {

struct Services;

// While somebody asks for the activity, this replaces `exchange` by one that counts the call and
// its response. The result lives as long as that exchange. Null while nobody asks.
[[nodiscard]] http::CountedCall* count_v2_call(Services& services, const net::RequestHead& head,
                                               net::ExchangePtr& exchange);

}  // namespace quorate::v3
