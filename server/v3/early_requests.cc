#include "server/v3/early_requests.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "common/grpc/status.h"
#include "server/v3/gateway/gateway_reply.h"

namespace quorate::v3 {

// Keeps the head and the body. Once the request is opened, it only passes the events on.
class EarlyRequests::Request final : public net::Responder, public Link {
 public:
  Request(EarlyRequests& owner, const net::RequestHead& head, net::ExchangePtr exchange)
      : owner_{owner},
        exchange_{std::move(exchange)},
        version_{head.version},
        method_{head.method},
        path_{head.path},
        query_{head.query},
        authority_{head.authority},
        headers_{*head.headers},
        peer_{*head.peer},
        allows_take_over_{head.allows_take_over} {
    const auto timeout =
        grpc::parse_timeout(headers_.find("grpc-timeout"), kGatewayTimeoutDigitsMax);
    if (timeout && timeout->count() > 0 && *timeout < kTimeoutMax) {
      deadline_ = exchange_->timers().now() + *timeout;
      exchange_->timers().arm(timer_, *timeout, [this] { open(); });
    }
  }
  ~Request() override { forget(); }

  // False if the request budget has no capacity for `bytes` more.
  [[nodiscard]] bool take_capacity(std::size_t bytes) {
    if (!owner_.budget_.has_capacity_for(bytes)) return false;
    owner_.budget_.take(bytes);
    bytes_ += bytes;
    return true;
  }

  void open() {
    const net::ResponderPtr self{this};
    forget();
    const net::Headers headers = headers_with_time_left();
    const net::RequestHead head{version_,   method_,  path_,  query_,
                                authority_, &headers, &peer_, allows_take_over_};
    responder_ = owner_.open_(head, exchange_);
    if (const std::string body = std::move(body_); !body.empty() && is_served()) {
      responder_->on_body(body);
    }
    if (is_complete_ && is_served()) responder_->on_end();
  }

  // ---- Responder

  void on_body(std::string_view bytes) override {
    const net::ResponderPtr self{this};
    if (is_linked() && !take_capacity(bytes.size())) open();
    if (is_linked()) {
      body_ += bytes;
    } else if (is_served()) {
      responder_->on_body(bytes);
    }
  }
  void on_end() override {
    is_complete_ = true;
    if (is_served()) responder_->on_end();
  }
  void on_writable() override {
    const net::ResponderPtr self{this};
    if (responder_ != nullptr) responder_->on_writable();
  }
  void on_abandoned() override {
    if (is_linked()) return open();
    if (responder_ != nullptr) responder_->on_abandoned();
  }
  void on_cancelled() override {
    forget();
    if (responder_ != nullptr) responder_->on_cancelled();
  }

 private:
  // A longer timeout stays as it is: adding the time to it could overflow.
  static constexpr std::chrono::hours kTimeoutMax{24 * 365};

  [[nodiscard]] bool is_served() const { return responder_ != nullptr && exchange_->is_open(); }

  [[nodiscard]] net::Headers headers_with_time_left() const {
    net::Headers headers;  // the first field of a name counts
    if (deadline_) {
      const auto left = *deadline_ - exchange_->timers().now();
      headers.add("grpc-timeout",
                  grpc::format_timeout(std::max(left, std::chrono::nanoseconds{1})));
    }
    for (std::size_t i = 0; i < headers_.size(); ++i) {
      headers.add(headers_[i].name, headers_[i].value);
    }
    return headers;
  }

  void forget() {
    unlink();
    timer_.disarm();
    if (bytes_ > 0) owner_.budget_.give_back(std::exchange(bytes_, 0));
  }

  EarlyRequests& owner_;
  net::ExchangePtr exchange_;
  net::HttpVersion version_;
  std::string method_;
  std::string path_;
  std::string query_;
  std::string authority_;
  net::Headers headers_;
  net::Peer peer_;
  bool allows_take_over_;
  std::string body_;
  bool is_complete_ = false;
  std::size_t bytes_ = 0;  // taken from the request budget
  std::optional<std::chrono::nanoseconds> deadline_;
  net::Timer timer_;
  net::ResponderPtr responder_;  // null until the request is opened
};

EarlyRequests::EarlyRequests(http::RequestBudget& budget, Open open)
    : budget_{budget}, open_{std::move(open)} {}

EarlyRequests::~EarlyRequests() = default;

net::ResponderPtr EarlyRequests::hold(const net::RequestHead& head, net::ExchangePtr exchange) {
  const boost::intrusive_ptr<Request> request{new Request{*this, head, exchange}};
  const std::size_t head_bytes = head.path.size() + head.query.size() + head.headers->bytes();
  if (!request->take_capacity(sizeof(Request) + head_bytes))
    return open_(head, std::move(exchange));
  waiting_.push_back(*request);
  return request;
}

void EarlyRequests::release() {
  // A response may let a connection hand in its next request, which must not be opened here.
  decltype(waiting_) waiting;
  waiting.swap(waiting_);
  while (!waiting.empty()) static_cast<Request&>(waiting.front()).open();
}

}  // namespace quorate::v3
