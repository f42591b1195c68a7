// /v2/auth: users and roles of version 2, and whether they count.
#pragma once

#include <string_view>

#include "server/net/http.h"
#include "server/v2/http/context.h"

namespace quorate::v2 {

// `path`: behind /v2/auth. Null when there is no such page.
[[nodiscard]] net::ResponderPtr open_users(Context& context, const net::RequestHead& head,
                                           std::string_view path, net::ExchangePtr exchange);

}  // namespace quorate::v2
