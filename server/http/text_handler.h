// Handlers with a fixed response, which they send once the request is complete.
#pragma once

#include <string>
#include <string_view>

#include "server/net/http.h"

namespace quorate::http {

inline constexpr net::HeaderLine kPlainText{"content-type", "text/plain; charset=utf-8"};
inline constexpr net::HeaderLine kNoSniff{"x-content-type-options", "nosniff"};

// Plain text, as Go's http.Error writes it.
[[nodiscard]] net::ResponderPtr open_text_handler(net::ExchangePtr exchange, int status,
                                                  std::string text);

// "Method Not Allowed". `allowed` is static text: "GET,PUT".
[[nodiscard]] net::ResponderPtr open_wrong_method(net::ExchangePtr exchange,
                                                  std::string_view allowed);

// A header line whose value is made for one response. An empty name means no line.
struct OwnLine {
  std::string_view name;  // static text
  std::string value;
};

// `lines` must refer to static text.
[[nodiscard]] net::ResponderPtr open_handler(net::ExchangePtr exchange, int status,
                                             net::HeaderLines lines, std::string body,
                                             OwnLine own = {});

}  // namespace quorate::http
