// The text of a response's head.
#pragma once

#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>

#include "common/text/appender.h"
#include "server/net/http.h"

namespace quorate::net {

// "Not Found"; empty for a status without a standard phrase.
std::string_view reason_phrase(int status);
// "Tue, 15 Nov 1994 08:12:31 GMT" (RFC 9110 §5.6.7).
std::string http_date(std::time_t when);

// The parts of a head, without the empty line that ends it. A response has the HTTP version of its
// request.
enum class MinorVersion : std::uint8_t { http10, http11 };
void append_status_line(MinorVersion version, int status, std::string_view phrase, Appender& out);
// Names as Go writes them: "Content-Type" for "content-type". A name that begins with a capital is
// taken to be in that form already, which is faster. HTTP/2 sends either in lower case.
void append_fields(const HeaderLines& headers, Appender& out);

// A request's target taken apart: origin form ("/path?query") or absolute form
// ("http://host/path?query", which servers must take too: RFC 9112 §3.2.2).
struct Target {
  std::string_view authority;  // of the absolute form, else empty
  std::string_view path;
  std::string_view query;
};
[[nodiscard]] Target split_target(std::string_view target);

// Why a request is refused before it reaches the application. Status 0 means that it is accepted.
struct Refusal {
  int status = 0;
  std::string_view phrase;  // behind the status; empty = the standard one
  std::string_view body;
};
[[nodiscard]] Refusal check_head(const Headers& headers, MinorVersion version);
[[nodiscard]] Refusal check_target(std::string_view method, std::string_view target);

}  // namespace quorate::net
