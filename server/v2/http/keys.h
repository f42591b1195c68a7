// /v2/keys: reads, writes and watches of the keyspace.
#pragma once

#include <string_view>

#include "server/net/http.h"
#include "server/v2/http/context.h"

namespace quorate::v2 {

// `path`: behind /v2/keys, with escapes undone.
[[nodiscard]] net::ResponderPtr open_keys(Context& context, const net::RequestHead& head,
                                          std::string_view path, net::ExchangePtr exchange);

}  // namespace quorate::v2
