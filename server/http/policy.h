// What an operator allows on the HTTP side of the client port.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "common/log/log.h"
#include "server/net/http.h"

namespace quorate::http {

// "name:1" -> "name", "[::1]:1" -> "::1".
[[nodiscard]] std::string_view host_of(std::string_view authority);

// True if `url` has the origin that a browser has sent. The browser leaves out the default port.
[[nodiscard]] bool is_same_origin(std::string_view url, std::string_view origin);

struct Policy {
  std::vector<std::string> origins;     // --cors: the origins that may call; "*" = all
  std::vector<std::string> hosts{"*"};  // --host-whitelist: host names allowed without TLS
  std::vector<std::string> own_hosts;   // of the member's advertised URLs
  bool has_gateway = true;              // --enable-grpc-gateway
  Log log{};                            // for the refusals of browsers
  // No refusal is logged until then. Each thread has its own copy of the policy.
  mutable std::chrono::steady_clock::time_point quiet_until{};

  [[nodiscard]] bool allows_all_origins() const;
  // "*" names no origin and no host. The member's own hosts count as named.
  [[nodiscard]] bool names_origin(std::string_view origin) const;
  [[nodiscard]] bool names_host(std::string_view host) const;
  // etcd's value of Access-Control-Allow-Origin for this origin, or empty for none. Without --cors
  // it is "*", so a browser may get it only for a public response (sender.h).
  [[nodiscard]] std::string_view allowed_origin(std::string_view origin) const;
  // True if a request without TLS may name this host ("name:port"). This is etcd's rule against DNS
  // rebinding (CVE-2018-5702), which applies to programs too.
  [[nodiscard]] bool accepts_host(std::string_view authority) const;
};

// Wraps an exchange so that it adds the CORS headers (https://fetch.spec.whatwg.org/#cors).
// `origin` is what allowed_origin returned; empty gives the exchange itself.
[[nodiscard]] net::ExchangePtr with_cors(net::ExchangePtr exchange, std::string_view origin);

}  // namespace quorate::http
