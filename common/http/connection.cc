#include "common/http/connection.h"

#include <utility>

#include "common/ensure.h"

namespace quorate::http {
namespace {

// A handshake gets this long after the connect timeout, as in etcd. The server has been reached,
// and one side is short of CPU time. A new attempt would only add to its load.
constexpr std::chrono::seconds kHandshakeTimeout{10};

}  // namespace

Connection::Connection(EventLoop& loop, const dial::Destination& server,
                       dial::StreamOptions options, std::chrono::nanoseconds connect_timeout,
                       Callback<void(Status)> opened)
    : timer_{loop}, opened_{std::move(opened)} {
  stream_.emplace(
      loop, server, std::move(options),
      dial::Stream::Events{.opened = [this] { on_opened(); },
                           .received = [this](std::string_view bytes) { on_received(bytes); },
                           .written = [this] { on_written(); },
                           .ended = [this] { on_ended(); },
                           .failed = [this](const Error& error) { fail(error); }});
  timer_.set(connect_timeout, [this] {
    is_in_handshake() ? timer_.set(kHandshakeTimeout, [this] { time_out(); }) : time_out();
  });
}

bool Connection::is_in_handshake() const {
  return stream_ && stream_->awaited().failure == ConnectFailure::handshake;
}

void Connection::time_out() {
  const dial::Stream::Step step = stream_->awaited();
  fail({Code::unavailable, step.name + ": no response in time", step.failure});
}

void Connection::ask(std::weak_ptr<Requester> requester, std::string request,
                     std::uint64_t body_rest, ResponseParser::Body body) {
  ENSURE(is_free());
  timer_.cancel();
  requester_ = std::move(requester);
  ResponseEvents& events = *this;
  parser_.emplace(events, body);
  was_heard_ = false;
  body_rest_ = body_rest;
  output_ = std::move(request);
  send();
}

void Connection::write(std::string chunk) {
  if (!stream_) return;
  ENSURE(chunk.size() <= body_rest_);
  body_rest_ -= chunk.size();
  output_ = std::move(chunk);
  send();
}

void Connection::send() {
  if (is_writing_ || output_.empty()) return;
  is_writing_ = true;
  stream_->write(output_);
}

void Connection::rest(std::chrono::nanoseconds time) {
  timer_.set(time, [this] { close(); });
}

void Connection::close() {
  timer_.cancel();
  stream_.reset();
}

void Connection::discard_unsent() {
  if (stream_) stream_->discard_unsent();
}

void Connection::on_opened() {
  const auto self = shared_from_this();
  timer_.cancel();
  std::exchange(opened_, nullptr)(Status{});
}

void Connection::on_written() {
  const auto self = shared_from_this();
  is_writing_ = false;
  output_.clear();
  if (const auto requester = requester_.lock(); requester != nullptr && parser_)
    requester->on_written();
}

void Connection::on_received(std::string_view bytes) {
  if (!parser_) return close();  // a response without a request
  const auto self = shared_from_this();
  was_heard_ = true;
  const Status ok = parser_->put(bytes);
  if (!stream_) return;
  if (!ok) return fail(ok.error());
  if (parser_->is_done()) finish();
}

void Connection::on_ended() {
  if (!parser_) return close();
  const auto self = shared_from_this();
  const Status ok = parser_->put_end();
  if (!stream_) return;
  if (!ok) return fail(ok.error());
  close();
  finish();
}

// The response may arrive before the whole request is sent. The connection cannot be reused then.
void Connection::finish() {
  if (!parser_->is_keep_alive() || is_writing_ || body_rest_ > 0) close();
  parser_.reset();
  if (const auto requester = std::exchange(requester_, {}).lock()) requester->on_responded();
}

void Connection::fail(const Error& error) {
  const auto self = shared_from_this();
  close();
  if (opened_) return std::exchange(opened_, nullptr)(error);
  parser_.reset();
  if (const auto requester = std::exchange(requester_, {}).lock())
    requester->on_failed(error, was_heard_);
}

void Connection::on_head(const ResponseHead& head) {
  if (const auto requester = requester_.lock()) requester->on_head(head);
}

void Connection::on_body(std::string_view chunk) {
  if (const auto requester = requester_.lock()) requester->on_body(chunk);
}

}  // namespace quorate::http
