// /v2/stats: this member, what it knows of its followers, and what was asked of the keyspace.
#pragma once

#include <string_view>

#include "server/net/http.h"
#include "server/v2/http/context.h"

namespace quorate::v2 {

// `path`: behind /v2/stats. Null when there is no such page.
[[nodiscard]] net::ResponderPtr open_statistics(Context& context, const net::RequestHead& head,
                                                std::string_view path, net::ExchangePtr exchange);

}  // namespace quorate::v2
