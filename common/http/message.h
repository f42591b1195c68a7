// The requests and responses of HTTP/1.1 (RFC 9112).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::http {

struct Header {
  std::string name;
  std::string value;
};
using Headers = std::vector<Header>;

struct Request {
  std::string method = "GET";
  std::string target;  // "/v2/keys/a?wait=true"
  Headers headers{};   // without Host and Content-Length, which the client adds
  std::string body{};
  // The length of the whole body, if more of it follows with Call::write().
  std::optional<std::uint64_t> body_bytes{};
  // The server may carry the request out twice without harm. GET and HEAD need not say so.
  bool is_idempotent = false;
};

struct ResponseHead {
  int status = 0;
  Headers headers{};  // names in lower case

  // The first value of that name; empty when there is none.
  [[nodiscard]] std::string_view find(std::string_view name) const;
};

struct Response {
  ResponseHead head{};
  std::string body{};
};

// The request line and the headers, including the empty line after them.
[[nodiscard]] std::string head_of(const Request& request, std::string_view host);

}  // namespace quorate::http
