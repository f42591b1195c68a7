#include "server/v3/held/held_request.h"

#include <algorithm>
#include <utility>

#include "common/grpc/status.h"

namespace quorate::v3 {
namespace {

// A longer timeout stays as it is: adding the time to it could overflow.
constexpr std::chrono::hours kHeldTimeoutMax{24 * 365};

}  // namespace

HeldRequest::HeldRequest(const net::RequestHead& head, net::ExchangePtr exchange)
    : exchange_{std::move(exchange)},
      version_{head.version},
      method_{head.method},
      path_{head.path},
      query_{head.query},
      authority_{head.authority},
      headers_{*head.headers},
      peer_{*head.peer},
      allows_take_over_{head.allows_take_over} {}

void HeldRequest::set_timeout(std::chrono::nanoseconds timeout) {
  if (timeout < kHeldTimeoutMax) deadline_ = exchange_->timers().now() + timeout;
}

void HeldRequest::open(Open opener) {
  const net::ResponderPtr self{this};
  const net::Headers headers = headers_with_time_left();
  responder_ = opener(head_with(headers), exchange_);
  if (const std::string body = std::move(body_); !body.empty() && is_served()) {
    responder_->on_body(body);
  }
  if (is_complete_ && is_served()) responder_->on_end();
}

void HeldRequest::on_body(std::string_view bytes) {
  const net::ResponderPtr self{this};
  if (!is_opened()) before_body(bytes.size());
  if (!exchange_->is_open()) return;
  if (is_opened()) return responder_->on_body(bytes);
  body_ += bytes;
}

void HeldRequest::on_end() {
  is_complete_ = true;
  if (is_served()) responder_->on_end();
}

void HeldRequest::on_writable() {
  const net::ResponderPtr self{this};
  if (is_opened()) responder_->on_writable();
}

void HeldRequest::on_responded() {
  if (is_opened()) responder_->on_responded();
}

void HeldRequest::on_abandoned() {
  if (is_opened()) responder_->on_abandoned();
}

void HeldRequest::on_cancelled() {
  is_opened() ? responder_->on_cancelled() : given_up();
}

net::RequestHead HeldRequest::head_with(const net::Headers& headers) const {
  return {version_, method_, path_, query_, authority_, &headers, &peer_, allows_take_over_};
}

net::Headers HeldRequest::headers_with_time_left() const {
  net::Headers headers;  // the first field of a name counts
  if (deadline_) {
    const auto left = *deadline_ - exchange_->timers().now();
    headers.add("grpc-timeout", grpc::format_timeout(std::max(left, std::chrono::nanoseconds{1})));
  }
  for (std::size_t i = 0; i < headers_.size(); ++i) {
    headers.add(headers_[i].name, headers_[i].value);
  }
  return headers;
}

}  // namespace quorate::v3
