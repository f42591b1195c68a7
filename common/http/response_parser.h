// Answers of HTTP/1.1 out of bytes, on Beast's parser; no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/http/message.h"
#include "common/result.h"

namespace quorate::http {

// What the parser finds, in order: head, body pieces, end.
class ResponseEvents {
 public:
  virtual ~ResponseEvents() = default;
  virtual void on_head(const ResponseHead& head) = 0;
  virtual void on_body(std::string_view chunk) = 0;
  virtual void on_end() = 0;
};

// One answer. Thread: its connection's. Lives until a call to it has returned.
class ResponseParser {
 public:
  enum class Body : std::uint8_t { as_said, none };  // none: this answers HEAD

  ResponseParser(ResponseEvents& events, Body body);
  ~ResponseParser();

  // Bytes behind the answer's end are an error: nothing was asked yet.
  [[nodiscard]] Status put(std::string_view bytes);
  // The server has closed the connection, which ends some answers and cuts the others.
  [[nodiscard]] Status put_end();
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] bool is_keep_alive() const;  // another request may follow

 private:
  class Impl;
  [[nodiscard]] Status parse();

  ResponseEvents& events_;
  Body body_;
  std::unique_ptr<Impl> impl_;
  std::string input_;  // not yet understood
};

}  // namespace quorate::http
