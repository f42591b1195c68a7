// What an operator allows on the HTTP side of the client port.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "server/net/http.h"

namespace quorate::http {

// "name:1" -> "name", "[::1]:1" -> "::1".
[[nodiscard]] std::string_view host_of(std::string_view authority);

struct Policy {
  std::vector<std::string> origins{"*"};  // --cors: the origins that may call; "*" = all
  std::vector<std::string> hosts{"*"};    // --host-whitelist: host names allowed without TLS
  bool has_gateway = true;                // --enable-grpc-gateway

  // The value of Access-Control-Allow-Origin for this origin; empty if the origin is not allowed.
  [[nodiscard]] std::string_view allowed_origin(std::string_view origin) const;
  // True if a request without TLS may name this host ("name:port"). This keeps other web sites from
  // reaching the server under a name of theirs (DNS rebinding, CVE-2018-5702).
  [[nodiscard]] bool accepts_host(std::string_view authority) const;
};

// Wraps an exchange so that it adds the CORS headers (https://fetch.spec.whatwg.org/#cors).
// `origin` is what allowed_origin returned; empty gives the exchange itself.
[[nodiscard]] net::ExchangePtr with_cors(net::ExchangePtr exchange, std::string_view origin);

}  // namespace quorate::http
