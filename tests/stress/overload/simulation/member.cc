#include "tests/stress/overload/simulation/member.h"

#include <algorithm>
#include <string>
#include <utility>

namespace quorate::overload {

class Member::Request final : public net::Responder {
 public:
  Request(Member& member, const net::RequestHead& head, net::ExchangePtr exchange)
      : member_{member},
        exchange_{std::move(exchange)},
        path_{head.path},
        left_{std::stoul(std::string{head.query})} {
    if (left_ > 0) member_.transfers_.insert(this);
  }
  ~Request() override { member_.transfers_.erase(this); }

  [[nodiscard]] std::size_t bytes() const { return received_ + exchange_->unsent_bytes(); }

  void on_body(std::string_view bytes) override {
    input_.set(exchange_->holder(), received_ += bytes.size());
  }
  void on_end() override {
    if (path_ == "/list") {
      auto share = member_.budget_.take(exchange_->holder(), 0);
      share ? list(*std::move(share)) : wait(0);
    } else if (path_ == "/snapshot") {
      exchange_->begin(200, {});
      on_writable();
    } else if (path_ == "/events") {
      exchange_->mark_as_watch();
      exchange_->begin(200, {});
      send_event(std::exchange(left_, 0));
    } else if (path_ == "/") {
      member_.timers_.arm(timer_, std::chrono::milliseconds{20},
                          [this] { exchange_->respond(200, {}, {}); });
    }
  }
  void on_writable() override {
    while (left_ > 0 && exchange_->unsent_bytes() < net::Exchange::kBacklogBytes) write();
  }
  void on_cancelled() override { place_ = nullptr; }

 private:
  static constexpr std::size_t kChunkBytes = 256 * 1024;

  void write() {
    const std::size_t bytes = std::min(left_, kChunkBytes);
    exchange_->write(std::string(bytes, 'v'));
    if ((left_ -= bytes) == 0) exchange_->finish({});
  }
  void send_event(std::size_t bytes) {
    if (bytes == 0 || exchange_->unsent_bytes() >= net::Exchange::kBacklogBytes) return;
    exchange_->write(std::string(bytes, 'e'));
    member_.timers_.arm(timer_, std::chrono::milliseconds{100},
                        [this, bytes] { send_event(bytes); });
  }
  void list(http::ResponseBudget::Share share) {
    for (std::size_t bytes = 0; bytes < left_;) {
      bytes = std::min(left_, bytes + kChunkBytes);
      if (!share.grow_to(bytes)) return wait(2 * bytes);
    }
    exchange_->begin(200, {});
    while (left_ > 0) write();
  }
  void wait(std::size_t bytes) {
    place_ = member_.budget_.wait(
        exchange_->holder(), bytes,
        [this](http::ResponseBudget::Share share) { list(std::move(share)); },
        [this] { exchange_->respond(503, {}, {}); });
  }

  Member& member_;
  net::ExchangePtr exchange_;
  std::string path_;
  std::size_t left_;
  std::size_t received_ = 0;
  net::Charge input_{net::Use::input};
  std::unique_ptr<http::ResponseBudget::Place> place_;
  net::Timer timer_;
};

Member::Member(std::size_t memory)
    : budget_{memory / 4, kWaitTimeout, timers_, memory},
      gate_{{memory / 32, 2 * kMiB, kWaitTimeout}, *budget_.account(), timers_} {}

net::ResponderPtr Member::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  net::ResponderPtr request{new Request{*this, head, exchange}};
  if (head.method != "PUT") return request;
  return gate_.pace(head, http::WriteGate::Framing::http, std::move(exchange), std::move(request));
}

std::size_t Member::tick(std::size_t connections) {
  timers_.advance(1);
  // Measured on a real member, with the kernel's part.
  std::size_t bytes = 30 * kMiB + connections * 21'000;
  for (const Request* each : transfers_) bytes += each->bytes();
  account()->measured(bytes);
  account()->end_turn(timers_.now());
  return bytes;
}

}  // namespace quorate::overload
