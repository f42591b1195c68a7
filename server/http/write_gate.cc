// Uploads wait here, and responses in response_budget.h. Neither waits for the other, so they
// cannot deadlock.
#include "server/http/write_gate.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/byte_order.h"

namespace quorate::http {
namespace {

using net::Use;

// A gRPC message begins with a flag and its length.
constexpr std::size_t kPrefixBytes = 5;

std::optional<std::size_t> content_length(const net::RequestHead& head) {
  const std::string_view text = head.headers->find("content-length");
  std::size_t length = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), length).ec != std::errc{}) return {};
  return length;
}

}  // namespace

//   small --it is large--> held --it has a reservation--> reserved
//
//   any of these --the body is complete--> ready --> passed
class WriteGate::Write final : public net::Responder, public MemoryQueue::Place {
 public:
  Write(WriteGate& gate, Framing framing, std::optional<std::size_t> length,
        net::ExchangePtr exchange, net::ResponderPtr responder)
      : gate_{gate},
        framing_{framing},
        length_{length},
        exchange_{std::move(exchange)},
        responder_{std::move(responder)} {}

  void on_body(std::string_view bytes) override {
    if (is_cancelled_ || state_ == State::ready) return;  // a unary call has one message
    const net::ResponderPtr self{this};
    if (framing_ == Framing::grpc && !length_) read_prefix(bytes);
    received_bytes_ += bytes.size();
    const bool is_last = framing_ == Framing::grpc && length_ && received_bytes_ >= *length_;
    if (is_last && !may_pass()) {
      last_chunk_ = bytes;
      return last_chunk_charge_.set(exchange_->holder(), bytes.size());
    }
    responder_->on_body(bytes);
    if (state_ == State::reserved && received_bytes_ > reserved_bytes_) {
      upload_.set(exchange_->holder(), received_bytes_);
    }
    if (state_ == State::small && exchange_->is_open() && !is_small()) reserve();
  }
  void on_end() override {
    const net::ResponderPtr self{this};
    is_ended_ = true;
    if (!is_cancelled_ && state_ != State::ready && may_pass()) responder_->on_end();
  }
  void on_writable() override {
    const net::ResponderPtr self{this};
    responder_->on_writable();
  }
  void on_responded() override { release(); }
  void on_abandoned() override {
    const net::ResponderPtr self{this};
    is_abandoned_ = true;
    if (state_ != State::ready) responder_->on_abandoned();
  }
  void on_cancelled() override {
    const net::ResponderPtr self{this};
    release();
    if (!std::exchange(is_cancelled_, true)) responder_->on_cancelled();
  }

 private:
  enum class State : std::uint8_t { small, held, reserved, ready, passed };

  void read_prefix(std::string_view bytes) {
    prefix_ += bytes.substr(0, kPrefixBytes - prefix_.size());
    if (prefix_.size() < kPrefixBytes) return;
    length_ = kPrefixBytes + get_big_endian<std::uint32_t>(prefix_.data() + 1);
  }
  [[nodiscard]] bool is_small() const {
    const std::size_t bytes = std::max(received_bytes_, length_.value_or(0));
    return bytes <= net::kTinyBytes ||
           (bytes <= net::kSmallBytes && exchange_->holder().bytes(Use::input) <= net::kOwnBytes);
  }

  void enter(State state) {
    unlink();
    timeout_.disarm();
    state_ = state;
  }
  void release() {
    enter(State::passed);
    upload_.clear();
    commit_.clear();
  }

  // A body that outgrows its reservation takes more without waiting, or partly received uploads
  // could block each other.
  void reserve() {
    net::Holder& holder = exchange_->holder();
    const std::size_t budget = gate_.uploads_.budget();
    const std::size_t bytes =
        length_ ? std::min(*length_, net::longest_awaited(budget))
                : std::min(gate_.limits_.unknown_bytes, net::unknown_length_max(budget));
    if (gate_.uploads_.admit(holder, bytes)) return begin_upload(bytes);
    enter(State::held);
    gate_.uploads_.add(*this, holder, bytes);
    limit_wait();
    exchange_->hold_body(true);
    responder_->on_held(true);
  }
  void limit_wait() {
    gate_.timers_.arm(timeout_, gate_.limits_.timeout, [this, before = gate_.completed_count_] {
      gate_.completed_count_ == before ? refuse() : limit_wait();
    });
  }
  // gRPC's clients read a refused stream as UNAVAILABLE.
  void refuse() {
    const net::ResponderPtr self{this};
    on_cancelled();
    if (framing_ == Framing::grpc) return exchange_->reset(net::ResetCode::refused_stream);
    exchange_->respond(503, {{"content-type", "text/plain; charset=utf-8"}},
                       "slow uploads hold this member's memory for writes; try again\n");
  }
  // Releasing a body also widens its HTTP/2 window.
  void begin_upload(std::size_t bytes) {
    if (state_ == State::held) responder_->on_held(false);
    enter(State::reserved);
    reserved_bytes_ = bytes;
    upload_.set(exchange_->holder(), bytes);
    exchange_->hold_body(false);
  }

  // Call when the body is complete. False if the write has to wait.
  [[nodiscard]] bool may_pass() {
    if (state_ == State::passed) return true;
    if (state_ == State::held) exchange_->hold_body(false);
    enter(State::passed);
    if (is_small()) return true;
    ++gate_.completed_count_;
    net::Holder& holder = exchange_->holder();
    upload_.set(holder, received_bytes_);
    if (gate_.commits_.admit(holder, received_bytes_)) {
      commit_.set(holder, received_bytes_);
      return true;
    }
    enter(State::ready);
    gate_.commits_.add(*this, holder, received_bytes_);
    responder_->on_held(true);
    return false;
  }

  void on_turn(net::Holder& holder, std::size_t bytes) override {
    if (state_ == State::held) return begin_upload(bytes);
    const net::ResponderPtr self{this};
    enter(State::passed);
    commit_.set(holder, received_bytes_);
    last_chunk_charge_.clear();
    if (const std::string chunk = std::move(last_chunk_); !chunk.empty() && exchange_->is_open()) {
      responder_->on_body(chunk);
    }
    if (is_ended_ && exchange_->is_open()) responder_->on_end();
    if (is_abandoned_ && exchange_->is_open()) responder_->on_abandoned();
  }

  WriteGate& gate_;
  Framing framing_;
  State state_ = State::small;
  bool is_cancelled_ = false;  // bytes may still arrive after a refusal
  bool is_ended_ = false;
  bool is_abandoned_ = false;
  std::optional<std::size_t> length_;
  net::ExchangePtr exchange_;
  net::ResponderPtr responder_;
  std::size_t received_bytes_ = 0;
  std::size_t reserved_bytes_ = 0;
  std::string prefix_;
  std::string last_chunk_;  // gRPC serves a message as soon as it has the last byte
  net::Charge last_chunk_charge_{Use::input};
  net::Charge upload_{Use::uploading};
  net::Charge commit_{Use::committing};
  net::Timer timeout_;
};

net::ResponderPtr WriteGate::pace(const net::RequestHead& head, Framing framing,
                                  net::ExchangePtr exchange, net::ResponderPtr responder) {
  const auto length = framing == Framing::http ? content_length(head) : std::nullopt;
  if (responder == nullptr || (length && *length <= net::kTinyBytes)) return responder;
  return new Write{*this, framing, length, std::move(exchange), std::move(responder)};
}

}  // namespace quorate::http
