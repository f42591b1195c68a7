// One connection to a server of HTTP/1.1: one request after the other.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/dial/stream.h"
#include "common/http/response_parser.h"
#include "common/sys/event_loop.h"
#include "common/text/url.h"

namespace quorate::http {

// Who has asked. May let the connection go in any of these calls.
class Requester {
 public:
  virtual ~Requester() = default;
  virtual void on_head(const ResponseHead& head) = 0;
  virtual void on_body(std::string_view chunk) = 0;
  virtual void on_written() = 0;  // everything given so far is on its way
  virtual void on_responded() = 0;
  // `was_heard`: some of an answer had come.
  virtual void on_failed(const Error& error, bool was_heard) = 0;
};

// Thread: the loop's thread. Whoever holds it may let it go at any time.
class Connection final : public std::enable_shared_from_this<Connection>, private ResponseEvents {
 public:
  Connection(EventLoop& loop, const Url& server, dial::StreamOptions options,
             std::chrono::nanoseconds connect_timeout);
  ~Connection() override = default;

  // `body_rest`: bytes of the request that follow with write(). Requires: is_free().
  void ask(std::weak_ptr<Requester> requester, std::string request, std::uint64_t body_rest,
           ResponseParser::Body body);
  // Requires: on_written() was called since the last one.
  void write(std::string chunk);
  // Nobody asks: closes itself after this time, or when the server does.
  void rest(std::chrono::nanoseconds time);
  void close();
  // As dial::Stream says.
  void discard_unsent();

  [[nodiscard]] bool is_free() const { return stream_.has_value() && !parser_; }
  // False until the first byte of a request may leave.
  [[nodiscard]] bool was_opened() const { return is_open_; }

 private:
  [[nodiscard]] static dial::Destination destination_of(const Url& server);
  void on_opened();
  void on_written();
  void on_received(std::string_view bytes);
  void on_ended();
  void fail(const Error& error);
  void finish();
  void send();

  // ---- ResponseEvents
  void on_head(const ResponseHead& head) override;
  void on_body(std::string_view chunk) override;
  void on_end() override {}

  Timer timer_;  // for connecting, then for the rest
  std::weak_ptr<Requester> requester_;
  std::optional<ResponseParser> parser_;  // while a request is under way
  std::string output_;
  std::uint64_t body_rest_ = 0;
  bool is_open_ = false;
  bool is_writing_ = false;
  bool was_heard_ = false;
  std::optional<dial::Stream> stream_;  // none: closed
};

}  // namespace quorate::http
