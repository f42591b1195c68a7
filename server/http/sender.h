// Keeps web pages of other sites from reading or changing the server. It tells their requests from
// others by the headers that a browser sets and a page cannot change
// (https://fetch.spec.whatwg.org/#forbidden-request-header). X-Forwarded-* is not among them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "server/http/policy.h"
#include "server/http/text_handler.h"
#include "server/net/http.h"

namespace quorate::http {

enum class Sender : std::uint8_t {
  program,
  browser,       // the address bar, a page of the server's own origin, or a GET that no page reads
  named_origin,  // a page whose origin is in --cors
  other_site,
  unknown_host,  // a browser that reaches the server by a name that any site could own
};

// The "*" of --cors names no origin, and that of --host-whitelist no host.
[[nodiscard]] Sender sender_of(const net::RequestHead& head, const Policy& policy);

[[nodiscard]] inline bool is_refused(Sender sender) {
  return sender == Sender::other_site || sender == Sender::unknown_host;
}

// Returns the message of the 403 for a refused sender, and logs it at a limited rate. The message
// names the flag that admits the sender, unless `reason` says why none does.
[[nodiscard]] std::string report_refusal(const net::RequestHead& head, Sender sender,
                                         const Policy& policy, std::string_view reason = {});

// These keep a browser from running, embedding or caching a response.
inline constexpr std::array<net::HeaderLine, 4> kProtectiveHeaders{{
    kNoSniff,
    {"content-security-policy", "sandbox; default-src 'none'; frame-ancestors 'none'"},
    {"cross-origin-resource-policy", "same-origin"},
    {"cache-control", "no-store"},
}};

// Wraps an exchange so that it adds kProtectiveHeaders.
[[nodiscard]] net::ExchangePtr with_protective_headers(net::ExchangePtr exchange);

}  // namespace quorate::http
