// Parses HTTP/1.1 responses with Beast's parser; no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/http/message.h"
#include "common/result.h"

namespace quorate::http {

// The parser's events, in order: the head, the body's chunks, the end.
class ResponseEvents {
 public:
  virtual ~ResponseEvents() = default;
  virtual void on_head(const ResponseHead& head) = 0;
  virtual void on_body(std::string_view chunk) = 0;
  virtual void on_end() = 0;
};

// Parses one response. An event must not destroy the parser. Thread: that of its connection.
class ResponseParser {
 public:
  enum class Body : std::uint8_t { as_said, none };  // none: the response to HEAD

  ResponseParser(ResponseEvents& events, Body body);
  ~ResponseParser();

  // Bytes after the end of the response are an error, because no further request was sent.
  [[nodiscard]] Status put(std::string_view bytes);
  // Call when the server has closed the connection. This completes a body without a length; any
  // other unfinished response is an error.
  [[nodiscard]] Status put_end();
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] bool is_keep_alive() const;  // another request may follow

 private:
  class Impl;
  [[nodiscard]] Status parse();

  ResponseEvents& events_;
  Body body_;
  std::unique_ptr<Impl> impl_;
  std::string input_;  // not yet parsed
};

}  // namespace quorate::http
