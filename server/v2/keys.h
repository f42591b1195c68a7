// /v2/keys: reads, writes and watches of the v2 store.
#pragma once

#include <string_view>

#include "server/http/counted_call.h"
#include "server/net/http.h"
#include "server/v2/context.h"

namespace quorate::v2 {

// `path`: the unescaped path after /v2/keys.
[[nodiscard]] net::ResponderPtr open_keys(Context& context, const net::RequestHead& head,
                                          std::string_view path, net::ExchangePtr exchange,
                                          http::CountedCall* counted);

}  // namespace quorate::v2
