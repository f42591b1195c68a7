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

// A lock or a short put does not wait even for a burst on its own connection.
constexpr std::size_t kTinyBytes = 1024;
// A turn ends after this silence, or a crowd of stalled uploads would delay others for long.
constexpr std::chrono::milliseconds kSilence{30};
// A client may send this much when its turn begins.
constexpr std::size_t kCreditBytes = 64 * 1024;
// A gRPC message begins with a flag and its length.
constexpr std::size_t kPrefixBytes = 5;

std::optional<std::size_t> content_length(const net::RequestHead& head) {
  const std::string_view text = head.headers->find("content-length");
  std::size_t length = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), length).ec != std::errc{}) return {};
  return length;
}

}  // namespace

//   flowing --the input is full--> held --> turn --it is silent or slow--> flowing
//
//   any of these --the body is complete--> ready --> passed
class WriteGate::Write final : public net::Responder, public FairQueue::Place {
 public:
  Write(WriteGate& gate, Framing framing, std::optional<std::size_t> length,
        net::ExchangePtr exchange, net::ResponderPtr responder)
      : gate_{gate},
        framing_{framing},
        length_{length},
        exchange_{std::move(exchange)},
        responder_{std::move(responder)} {}
  ~Write() override { enter(State::passed); }

  void on_body(std::string_view bytes) override {
    if (state_ == State::ready) return;  // a unary call has one message
    const net::ResponderPtr self{this};
    if (framing_ == Framing::grpc && !length_) read_prefix(bytes);
    received_bytes_ += bytes.size();
    const bool is_last = framing_ == Framing::grpc && length_ && received_bytes_ >= *length_;
    if (is_last && !may_pass()) {
      last_chunk_ = bytes;
      return last_chunk_charge_.set(exchange_->holder(), bytes.size());
    }
    responder_->on_body(bytes);
    if (state_ == State::held) excuse();
    if (state_ == State::flowing && exchange_->is_open() && !is_small()) pace();
  }
  void on_end() override {
    const net::ResponderPtr self{this};
    is_ended_ = true;
    if (state_ != State::ready && may_pass()) responder_->on_end();
  }
  void on_writable() override {
    const net::ResponderPtr self{this};
    responder_->on_writable();
  }
  void on_responded() override { enter(State::passed); }
  void on_abandoned() override {
    const net::ResponderPtr self{this};
    is_abandoned_ = true;
    if (state_ != State::ready) responder_->on_abandoned();
  }
  void on_cancelled() override {
    const net::ResponderPtr self{this};
    enter(State::passed);
    responder_->on_cancelled();
  }

  [[nodiscard]] bool is_ready() const { return state_ == State::ready; }
  // A connection finishes the uploads that it has begun, before it gets turns for more.
  [[nodiscard]] bool must_finish_others() const {
    const net::Holder& holder = exchange_->holder();
    const net::Account& account = holder.account();
    return account.is_input_full() && holder.owed(Use::input) > account.limit() / 16;
  }
  // Takes a part of the gate, for a turn or for the commit. False if too little is left.
  [[nodiscard]] bool reserve() {
    return reserve(is_complete_ ? gate_.proposed_bytes_ : gate_.turn_bytes_,
                   gate_.limits_.admitted_bytes);
  }
  [[nodiscard]] bool reserve(std::size_t& used, std::size_t limit) {
    if (used > 0 && used + wanted_bytes() > limit) return false;
    reserved_in_ = &used;
    used += reserved_bytes_ = wanted_bytes();
    return true;
  }

 private:
  enum class State : std::uint8_t { flowing, held, turn, ready, passed };

  void read_prefix(std::string_view bytes) {
    prefix_ += bytes.substr(0, kPrefixBytes - prefix_.size());
    if (prefix_.size() < kPrefixBytes) return;
    length_ = kPrefixBytes + get_big_endian<std::uint32_t>(prefix_.data() + 1);
  }
  [[nodiscard]] bool is_small() const {
    const std::size_t bytes = std::max(received_bytes_, length_.value_or(0));
    return bytes <= kTinyBytes ||
           (bytes <= net::kSmallBytes && exchange_->holder().bytes(Use::input) <= net::kOwnBytes);
  }
  [[nodiscard]] std::size_t wanted_bytes() const {
    if (is_complete_) return received_bytes_;
    const Limits& limits = gate_.limits_;
    if (length_ <= received_bytes_) return limits.unknown_bytes;
    // Anybody can declare a length that would take all turns.
    return std::min(*length_ - received_bytes_,
                    std::max(limits.unknown_bytes, limits.admitted_bytes / 4));
  }

  // Gives back all that the previous state had.
  void enter(State state) {
    leave_queue();
    turn_end_.disarm();
    excused_.clear();
    if (reserved_in_ != nullptr) *std::exchange(reserved_in_, nullptr) -= reserved_bytes_;
    if (state_ == State::ready) --gate_.ready_count_;
    if (state == State::ready) ++gate_.ready_count_;
    state_ = state;
  }
  void excuse() { excused_.set(exchange_->holder(), received_bytes_); }
  void wait(State state) {
    enter(state);
    excuse();
    responder_->on_held(true);
    gate_.queue_.add(*this, exchange_->holder(), Use::input, wanted_bytes());
    gate_.serve_soon();
  }

  // An upload that has hardly used its last turn gets no other. It counts as stalled instead.
  void pace() {
    if (received_bytes_ < next_turn_at_) return;
    is_distant_ = turn_end_.is_armed();
    enter(State::flowing);
    if (gate_.queue_.is_empty() && reserve()) return begin_turn();
    if (!exchange_->holder().account().is_input_full()) return;
    if (next_turn_at_ > 0 && !is_distant_) demote();
    wait(State::held);
    exchange_->hold_body(true);
  }
  // Releasing a body also widens its HTTP/2 window.
  void begin_turn() {
    if (std::exchange(state_, State::turn) == State::held) responder_->on_held(false);
    excused_.clear();
    exchange_->hold_body(false);
    renew_turn();
  }
  void renew_turn() {
    next_turn_at_ = received_bytes_ + net::kSmallBytes;
    watch_turn(gate_.timers_.now() + kTurnTime);
  }
  void watch_turn(std::chrono::nanoseconds end) {
    std::chrono::nanoseconds step = end - gate_.timers_.now();
    if (state_ == State::turn && !is_distant_ && step > kSilence) step = kSilence;
    gate_.timers_.arm(turn_end_, step, [this, end, before = received_bytes_] {
      const bool is_silent = received_bytes_ == before;
      if (gate_.timers_.now() < end) {
        if (is_silent) yield_turn();
        return watch_turn(end);
      }
      state_ == State::turn && !is_silent && is_busy() ? renew_turn() : enter(State::flowing);
    });
  }
  // Further turns would only share a full link or a slow server, and all bodies would grow at once.
  [[nodiscard]] bool is_busy() const {
    return received_bytes_ + net::kSmallBytes >= next_turn_at_ + kCreditBytes ||
           exchange_->holder().bytes(Use::socket) > kCreditBytes;
  }
  // Keeps only what may be on its way. Not while the account has stalled uploads to close.
  void yield_turn() {
    const net::Account& account = exchange_->holder().account();
    if (reserved_bytes_ <= kCreditBytes || account.owed(Use::input) > account.limit() / 4) return;
    *reserved_in_ -= std::exchange(reserved_bytes_, kCreditBytes) - kCreditBytes;
    next_turn_at_ = received_bytes_ + net::kSmallBytes;
    state_ = State::flowing;
  }

  // Call when the body is complete. False if the write has to wait.
  [[nodiscard]] bool may_pass() {
    if (state_ == State::passed) return true;
    if (state_ == State::held) exchange_->hold_body(false);
    enter(State::passed);
    is_complete_ = true;
    if (!is_small()) exchange_->holder().finished();
    excuse();
    if (is_small() || (gate_.ready_count_ == 0 && reserve())) return true;
    undo_demotion();  // or later uploads would pass it, and complete writes would pile up
    wait(State::ready);
    return false;
  }

  void on_turn() override {
    if (state_ == State::held) return begin_turn();
    const net::ResponderPtr self{this};
    state_ = State::passed;
    --gate_.ready_count_;
    last_chunk_charge_.clear();
    if (const std::string chunk = std::move(last_chunk_); !chunk.empty() && exchange_->is_open()) {
      responder_->on_body(chunk);
    }
    if (is_ended_ && exchange_->is_open()) responder_->on_end();
    if (is_abandoned_ && exchange_->is_open()) responder_->on_abandoned();
  }

  WriteGate& gate_;
  Framing framing_;
  State state_ = State::flowing;
  bool is_complete_ = false;
  bool is_distant_ = false;  // its bytes came after kSilence, but within the turn's time
  bool is_ended_ = false;
  bool is_abandoned_ = false;
  std::optional<std::size_t> length_;
  net::ExchangePtr exchange_;
  net::ResponderPtr responder_;
  std::size_t received_bytes_ = 0;
  std::size_t next_turn_at_ = 0;        // in received bytes
  std::size_t* reserved_in_ = nullptr;  // a counter of the gate
  std::size_t reserved_bytes_ = 0;
  std::string prefix_;
  std::string last_chunk_;  // gRPC serves a message as soon as it has the last byte
  net::Charge last_chunk_charge_{Use::input};
  net::Charge excused_{Use::excused};
  net::Timer turn_end_;
};

net::ResponderPtr WriteGate::pace(const net::RequestHead& head, Framing framing,
                                  net::ExchangePtr exchange, net::ResponderPtr responder) {
  const auto length = framing == Framing::http ? content_length(head) : std::nullopt;
  if (responder == nullptr || (length && *length <= kTinyBytes)) return responder;
  return new Write{*this, framing, length, std::move(exchange), std::move(responder)};
}

void WriteGate::serve_soon() {
  if (next_look_.is_armed() || queue_.is_empty()) return;
  timers_.arm(next_look_, net::TimerWheel::kTick, [this] {
    serve();
    serve_passing();
    serve_soon();
  });
}

// No upload overtakes a complete write that has to wait, so complete writes do not pile up.
void WriteGate::serve() {
  using Choice = FairQueue::Choice;
  bool has_turns = true;
  queue_.serve([&](FairQueue::Place& place) {
    auto& write = static_cast<Write&>(place);
    if (write.is_ready()) return write.reserve() ? Choice::take : Choice::stop;
    if (has_turns && write.must_finish_others()) return Choice::skip;
    has_turns = has_turns && write.reserve();
    if (has_turns) return Choice::take;
    return ready_count_ > 0 ? Choice::skip : Choice::stop;
  });
}

// Slow uploads use up their turns, so those that pass them have turns of their own.
void WriteGate::serve_passing() {
  using Choice = FairQueue::Choice;
  if (ready_count_ > 0) return;
  queue_.serve_passing(Use::input, [&](FairQueue::Place& place) {
    auto& write = static_cast<Write&>(place);
    if (write.must_finish_others()) return Choice::skip;
    return write.reserve(passing_bytes_, limits_.admitted_bytes / 2) ? Choice::take : Choice::stop;
  });
}

}  // namespace quorate::http
