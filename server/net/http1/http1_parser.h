// Parses HTTP/1.1 requests with Beast's parser. No I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "server/net/http.h"

namespace quorate::net {

// The parser's events, in order: head, body chunks, end.
class Http1Events {
 public:
  virtual ~Http1Events() = default;
  virtual void on_head() = 0;  // method(), target(), headers() of the parser are complete
  virtual void on_body(std::string_view chunk) = 0;
  virtual void on_request_end() = 0;
};

enum class Http1Fault : std::uint8_t { none, malformed, headers_too_large };

// One request after another. Thread: its session's.
class Http1Parser {
 public:
  Http1Parser(Http1Events& events, std::size_t header_bytes_max);
  ~Http1Parser();

  // Returns the number of bytes consumed, and stops at the end of a request. If bytes remain and
  // is_done() is false, then more bytes are needed or there is a fault.
  std::size_t put(std::string_view bytes);
  [[nodiscard]] Http1Fault fault() const;
  [[nodiscard]] bool is_head_done() const;
  [[nodiscard]] bool is_done() const;
  // The bytes of the body that were not passed on yet. The largest number while chunks may follow.
  [[nodiscard]] std::uint64_t body_rest() const;
  void next_request();  // forgets the finished one

  [[nodiscard]] std::string_view method() const;
  [[nodiscard]] std::string_view target() const;
  [[nodiscard]] const Headers& headers() const;
  [[nodiscard]] bool is_keep_alive() const;
  [[nodiscard]] bool is_http10() const;

 private:
  class Impl;
  Http1Events& events_;
  std::size_t header_bytes_max_;
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate::net
