// Tells requests of web pages from other requests, by the headers that a browser sets and a page
// cannot change (https://fetch.spec.whatwg.org/#forbidden-request-header).
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "server/net/headers.h"

namespace quorate::v3::plain {

enum class Sender : std::uint8_t {
  direct,        // a program, the address bar, or a page of the server's own origin
  named_origin,  // a page whose origin is in --cors
  other_site,
};

// `origins` is --cors. Its "*" names no origin.
[[nodiscard]] Sender sender_of(const net::Headers& headers, std::span<const std::string> origins);

}  // namespace quorate::v3::plain
