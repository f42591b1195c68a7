// The URL of a web service or of a proxy. Unlike a member's URL, it may have credentials and a
// path, and needs no port. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/text/url.h"

namespace quorate::http {

struct WebAddress {
  Url origin;         // always with a port
  std::string host;   // as written, for the Host header
  std::string login;  // "user:password" without escapes; may be empty
  std::string path;   // with its escapes; empty or with a leading slash
  std::string query;  // without the "?"
};

// http[s]://[login@]host[:port][/path][?query]. The error does not repeat the login.
Result<WebAddress> parse_web_address(std::string_view text);

// Escapes a value for a form (application/x-www-form-urlencoded).
[[nodiscard]] std::string form_escaped(std::string_view value);

}  // namespace quorate::http
