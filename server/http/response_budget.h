// Decides when a response may be built, by the output in the clients' account.
//
// The length of a response is unknown until its rows are read. So a response begins with an empty
// share, which grows while memory is free. A response that cannot grow gives its whole share back
// and waits for twice as much. No response keeps memory while it waits, so two long responses
// cannot block each other for ever. Meanwhile the account closes stalled clients to make space.
//
// For a response that passes the queue, the output of slow clients does not count. So all may take
// twice the budget, within the account's ceiling, where the slow clients pay.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "common/callback.h"
#include "server/http/fair_queue.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::http {

// Thread: main. Outlives the shares. A holder outlives its shares and places.
class ResponseBudget {
 public:
  // A response of up to this size waits only if its own client does not read.
  static constexpr std::size_t kSmallBytes = 64 * 1024;

  // `timeout`: how long a response waits for memory before it is given up.
  ResponseBudget(std::size_t bytes_max, std::chrono::nanoseconds timeout, net::TimerWheel& timers)
      : account_{std::make_shared<net::Account>(bytes_max)}, timeout_{timeout}, timers_{timers} {}

  // Lets one response at a time exceed the budget, as long as `has_free_memory` returns true.
  void allow_overdraft(std::function<bool()> has_free_memory) {
    has_free_memory_ = std::move(has_free_memory);
  }
  // Call after every turn. The account closes connections if it exceeds `ceiling`.
  void end_turn(std::size_t ceiling) {
    ceiling_ = ceiling;
    account_->end_turn(timers_.now(), ceiling + overdraft_);
  }

  [[nodiscard]] const std::shared_ptr<net::Account>& account() const { return account_; }
  [[nodiscard]] net::TimerWheel& timers() const { return timers_; }
  [[nodiscard]] std::chrono::nanoseconds timeout() const { return timeout_; }
  [[nodiscard]] std::size_t bytes_max() const { return account_->limit(); }
  [[nodiscard]] std::size_t free_bytes() const;
  [[nodiscard]] std::size_t shared_bytes() const { return shared_; }  // of responses being built
  // A wait for more than this might never end, because some bytes are always being sent.
  [[nodiscard]] std::size_t awaited_bytes_max() const { return bytes_max() - bytes_max() / 8; }
  // True if an ordinary read has waited for seconds, and no other has got memory meanwhile.
  [[nodiscard]] bool is_starved() const { return is_starved_; }

  // Part of the memory, for as long as this exists.
  class Share {
   public:
    Share() = default;
    Share(Share&& other) noexcept { swap(other); }
    Share& operator=(Share&& other) noexcept {
      Share{std::move(other)}.swap(*this);
      return *this;
    }
    ~Share();

    // Grows the share to `bytes` in all. False if the budget has too little free memory. A share
    // that began small does not overtake waiting responses either. Call it in each slice of the
    // work, so that the client does not count as idle.
    [[nodiscard]] bool grow_to(std::size_t bytes);
    // The same, but a share that is nearly alone may overdraw. The bytes must be allocated already.
    [[nodiscard]] bool overdraw_to(std::size_t bytes);

   private:
    friend class ResponseBudget;
    Share(ResponseBudget& budget, net::Holder* holder, std::size_t bytes);
    void swap(Share& other) noexcept {
      std::swap(budget_, other.budget_);
      std::swap(holder_, other.holder_);
      std::swap(bytes_, other.bytes_);
      std::swap(has_turn_, other.has_turn_);
      std::swap(is_passing_, other.is_passing_);
    }
    ResponseBudget* budget_ = nullptr;
    net::Holder* holder_ = nullptr;
    std::size_t bytes_ = 0;
    bool has_turn_ = false;
    bool is_passing_ = false;
  };

  using Begin = Callback<void(Share)>;

  // A place in the queue. Destroying it leaves the queue, and nothing is called then.
  class Place final : public FairQueue::Place {
    friend class ResponseBudget;
    void on_turn() override;

    net::Holder* holder_ = nullptr;
    std::size_t wanted_bytes_ = 0;
    std::chrono::nanoseconds since_{};
    Begin begin_;
    Share share_;
    net::Timer timeout_;
  };

  // Grants a share at once, if the memory is free and no response of that size waits for memory.
  [[nodiscard]] std::optional<Share> take(net::Holder& holder, std::size_t bytes);
  // Counts bytes that are in memory already, even if they exceed the budget. It cannot grow.
  [[nodiscard]] Share charge(std::size_t bytes) { return {*this, nullptr, bytes}; }
  // Calls `begin` with the share in a later turn, or `give_up` after the timeout. Both may destroy
  // the place. Here and in take(), `bytes` is capped at awaited_bytes_max().
  [[nodiscard]] std::unique_ptr<Place> wait(net::Holder& holder, std::size_t bytes, Begin begin,
                                            Callback<void()> give_up);

 private:
  [[nodiscard]] bool is_short(std::size_t bytes) const { return bytes <= bytes_max() / 16; }
  [[nodiscard]] std::size_t held_bytes() const;
  [[nodiscard]] bool has_space(const net::Holder& holder, std::size_t bytes, std::size_t held,
                               std::size_t slow = 0) const;
  [[nodiscard]] bool may_begin(const net::Holder& holder, std::size_t bytes,
                               std::size_t held = 0) const;
  [[nodiscard]] Share share_out(net::Holder& holder, std::size_t bytes);
  void look_again();
  void grant(Place& place);
  void serve();
  void serve_passing();

  std::shared_ptr<net::Account> account_;  // shared with the connections
  std::chrono::nanoseconds timeout_;
  net::TimerWheel& timers_;
  std::function<bool()> has_free_memory_;
  std::size_t ceiling_ = net::Account::kNoLimit;
  std::size_t overdraft_ = 0;    // one response holds up to this much beyond the budget
  std::size_t shared_ = 0;       // bytes of all shares
  std::size_t begun_bytes_ = 0;  // granted since the last tick
  FairQueue queue_;
  std::optional<std::size_t> blocked_bytes_;  // the shortest response that waits for space
  bool is_starved_ = false;
  bool is_passing_overdue_ = false;        // a response that may pass has lacked space for a second
  std::chrono::nanoseconds last_grant_{};  // of more than kSmallBytes
  net::Timer next_look_;                   // armed while anybody waits, or begun_bytes_ is not 0
};

}  // namespace quorate::http
