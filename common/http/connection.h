// One HTTP/1.1 connection to a server. It carries one request at a time.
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

namespace quorate::http {

// Receives the events of one request. It may release the connection in any of these calls.
class Requester {
 public:
  virtual ~Requester() = default;
  virtual void on_head(const ResponseHead& head) = 0;
  virtual void on_body(std::string_view chunk) = 0;
  virtual void on_written() = 0;  // all bytes given so far were written
  virtual void on_responded() = 0;
  // `was_heard` is true if a part of the response had arrived.
  virtual void on_failed(const Error& error, bool was_heard) = 0;
};

// Thread: the loop's thread. The owner may release the connection at any time.
class Connection final : public std::enable_shared_from_this<Connection>, private ResponseEvents {
 public:
  // `opened` is called once from the loop, unless the connection is closed first. It may release
  // the connection.
  Connection(EventLoop& loop, const dial::Destination& server, dial::StreamOptions options,
             std::chrono::nanoseconds connect_timeout, Callback<void(Status)> opened);
  ~Connection() override = default;

  // `body_rest`: bytes of the request that follow with write(). Requires: is_free().
  void ask(std::weak_ptr<Requester> requester, std::string request, std::uint64_t body_rest,
           ResponseParser::Body body);
  // Requires: on_written() was called since the last write.
  void write(std::string chunk);
  // Marks the connection as idle. It closes after `time`, or when the server closes it.
  void rest(std::chrono::nanoseconds time);
  void close();
  // See dial::Stream::discard_unsent().
  void discard_unsent();

  [[nodiscard]] bool is_free() const { return stream_.has_value() && !opened_ && !parser_; }
  [[nodiscard]] bool is_in_handshake() const;
  [[nodiscard]] std::uint64_t delivered_bytes() const {
    return stream_ ? stream_->delivered_bytes() : 0;
  }

 private:
  void on_opened();
  void time_out();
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

  Timer timer_;                    // the connect timeout, later the idle timeout
  Callback<void(Status)> opened_;  // null once it is called
  std::weak_ptr<Requester> requester_;
  std::optional<ResponseParser> parser_;  // while a request is under way
  std::string output_;
  std::uint64_t body_rest_ = 0;
  bool is_writing_ = false;
  bool was_heard_ = false;
  std::optional<dial::Stream> stream_;  // none: closed
};

}  // namespace quorate::http
