#include "server/v3/held/early_requests.h"

#include <utility>

#include "common/grpc/status.h"
#include "server/v3/gateway/gateway_reply.h"
#include "server/v3/held/held_request.h"

namespace quorate::v3 {

class EarlyRequests::Request final : public HeldRequest, public Link {
 public:
  Request(EarlyRequests& owner, const net::RequestHead& head, net::ExchangePtr exchange)
      : HeldRequest{head, std::move(exchange)}, owner_{owner} {
    const auto timeout =
        grpc::parse_timeout(head.headers->find("grpc-timeout"), kGatewayTimeoutDigitsMax);
    if (!timeout || timeout->count() <= 0) return;
    set_timeout(*timeout);
    this->exchange().timers().arm(timer_, *timeout, [this] { release(); });
  }
  ~Request() override { forget(); }

  // False if the account has no space for further input.
  [[nodiscard]] bool take_capacity(std::size_t bytes) {
    net::Holder& holder = exchange().holder();
    if (holder.account().is_input_full()) return false;
    bytes_ += bytes;
    input_.set(holder, bytes_);
    return true;
  }

  void release() {
    forget();
    open(owner_.open_);
  }

  void on_abandoned() override { is_linked() ? release() : HeldRequest::on_abandoned(); }

 private:
  void before_body(std::size_t bytes) override {
    if (is_linked() && !take_capacity(bytes)) release();
  }
  void given_up() override { forget(); }

  void forget() {
    unlink();
    timer_.disarm();
    input_.clear();
  }

  EarlyRequests& owner_;
  std::size_t bytes_ = 0;
  net::Charge input_{net::Use::input};
  net::Timer timer_;
};

EarlyRequests::EarlyRequests(Open open) : open_{std::move(open)} {}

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
  while (!waiting.empty()) static_cast<Request&>(waiting.front()).release();
}

}  // namespace quorate::v3
