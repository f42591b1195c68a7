// Tells requests of web pages from other requests, by the headers that a browser sets and a page
// cannot change (https://fetch.spec.whatwg.org/#forbidden-request-header).
#pragma once

#include <cstdint>

#include "server/http/policy.h"

namespace quorate::v3::plain {

enum class Sender : std::uint8_t {
  direct,        // a program, the address bar, or a page of the server's own origin
  named_origin,  // a page whose origin is in --cors
  other_site,
  unknown_host,  // a browser that reaches the server by a name that any site could own
};

// The "*" of --cors names no origin, and that of --host-whitelist no host.
[[nodiscard]] Sender sender_of(const net::RequestHead& head, const http::Policy& policy);

}  // namespace quorate::v3::plain
