// The memory that a member holds for its clients, and the two reasons to end their transfers. See
// memory_policy.h.
//
//   Charge (a buffer) --> Holder (its connection) --> Account (all connections of a port)
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include <boost/intrusive/list.hpp>

#include "server/net/charge.h"
#include "server/net/holder.h"

namespace quorate::net {

// Thread: main, but any for the bytes, now() and is_input_full().
class Account final : public Balance {
 public:
  static constexpr std::size_t kNoLimit = std::size_t{1} << 60;  // sums of it do not overflow

  // `limit`: --client-memory-bytes. `memory`: the limit of the whole process.
  explicit Account(std::size_t limit = kNoLimit, std::size_t memory = kNoLimit);

  [[nodiscard]] std::size_t limit() const { return limit_; }
  // Stands still while the main thread does, so that its pause makes no client idle.
  [[nodiscard]] std::chrono::milliseconds now() const { return now_; }
  // While this is true, connections take little of a body before it has a reservation.
  [[nodiscard]] bool is_input_full() const { return bytes(Use::input) > upload_budget(limit_); }

  // The whole process takes this much now. Until the next call, only the clients' part changes.
  void measured(std::size_t bytes);
  // That estimate can be far too high: a response that was measured while it was built counts again
  // as output. So `meter` measures the process again before anybody is closed.
  void confirm_with(std::function<std::size_t()> meter) { meter_ = std::move(meter); }
  // True within three margins of the memory limit, if clients take a part in that. Budgets shrink.
  [[nodiscard]] bool is_short() const;
  // False if the connections themselves make memory short. To close them would only make them
  // return.
  [[nodiscard]] bool accepts_clients() const;
  // Moves the clock. Within one margin of the memory limit, closes the largest holders.
  void end_turn(std::chrono::nanoseconds time);
  // Ends the largest stalled transfers, until `bytes` of them will be free.
  void end_stalled(Use stalled, std::size_t bytes);

  struct Closed {
    std::uint64_t connections = 0;
    std::uint64_t bytes = 0;
    std::string last_address{};
    std::string_view last_reason{};
  };
  [[nodiscard]] const Closed& closed() const { return closed_; }  // since the start
  // Visits each open connection. Its user is empty if none has logged in.
  void visit_connections(
      const std::function<void(std::string_view user, std::string_view address)>& visit) const;
  void dump(std::ostream& out) const;

 private:
  friend class Holder;
  [[nodiscard]] std::size_t process_bytes() const;
  [[nodiscard]] std::size_t excess_of(std::size_t used) const;
  template <class Held, class RankOf>
  void shed(Shed what, std::size_t bytes, Held held, RankOf rank_of);

  std::size_t limit_;
  std::size_t memory_;
  std::size_t margin_;
  std::ptrdiff_t uncounted_bytes_ = 0;  // negative if the charges are too high
  std::function<std::size_t()> meter_;
  std::atomic<std::chrono::milliseconds> now_{};
  std::chrono::milliseconds last_turn_{};
  Closed closed_;
  mutable std::mutex mutex_;  // connections begin and end on several threads
  boost::intrusive::list<Holder> holders_;
};

}  // namespace quorate::net
