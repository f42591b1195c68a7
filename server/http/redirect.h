// Redirects a client to the clean form of its path, as Go's router does.
#pragma once

#include <string_view>

#include "server/net/http.h"

namespace quorate::http {

// Responds with a 301 to `path` and the request's query. Give `path` without escapes.
[[nodiscard]] net::ResponderPtr open_redirect(net::ExchangePtr exchange,
                                              const net::RequestHead& head, std::string_view path);

}  // namespace quorate::http
