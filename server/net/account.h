// The memory that a member holds for its clients, by connection. Under pressure the holder pays:
// the account closes the connections that hold the most and make no progress.
//
//   Charge (a buffer) --> Holder (its connection) --> Account (all connections of a port)
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>

#include <boost/intrusive/list.hpp>

#include "server/net/holder.h"

namespace quorate::net {

// Thread: main, but any for the const functions.
class Account final : public Balance {
 public:
  // A client that makes no progress for this long is stalled.
  static constexpr std::chrono::milliseconds kStallTime{1000};
  static constexpr std::size_t kNoLimit = std::size_t{1} << 60;  // sums of it do not overflow

  // `limit`: --client-memory-bytes. Nothing is closed unless the owner calls end_turn().
  explicit Account(std::size_t limit = kNoLimit) : limit_{std::min(limit, kNoLimit)} {}

  [[nodiscard]] std::size_t limit() const { return limit_; }
  // Flow control slows large uploads while this is true.
  [[nodiscard]] bool is_input_full() const { return bytes(Use::input) > limit_ / 4; }
  // Stands still while the main thread does, so that the server's pause is not a client's stall.
  [[nodiscard]] std::chrono::milliseconds now() const { return now_; }

  // Moves the clock. Closes stalled uploads if they fill the input, and any connections if the
  // total exceeds `ceiling` or the input far exceeds the limit.
  void end_turn(std::chrono::nanoseconds time, std::size_t ceiling);
  // Closes stalled connections until `bytes` of this use will be free, or none is left.
  void reclaim(Use use, std::size_t bytes);
  // The input or output of slow clients and of long transfers, as of a moment ago.
  [[nodiscard]] std::size_t slow_bytes(Use use);
  // Call in every tick while responses wait for `bytes`. Closes slow readers if they have held most
  // of the output for seconds, and hardly move even together. A full link is an excuse.
  void close_slow_readers(std::size_t bytes);

  struct Closed {
    std::uint64_t connections = 0;
    std::uint64_t bytes = 0;
    std::string last_address{};
    std::string_view last_reason{};
  };
  [[nodiscard]] const Closed& closed() const { return closed_; }  // since the start

 private:
  friend class Holder;
  template <class Held, class MayClose>
  void close_largest(std::string_view reason, std::size_t bytes, Held held, MayClose may_close);

  std::size_t limit_;
  std::atomic<std::chrono::milliseconds> now_{};
  std::chrono::milliseconds last_turn_{};
  std::array<std::chrono::milliseconds, 3> next_search_{};  // by use; standing is for the total
  std::size_t slow_input_ = 0;
  std::size_t slow_output_ = 0;
  std::size_t slow_readers_ = 0;
  std::chrono::milliseconds next_count_{};  // of those three
  // The period in which slow readers have kept responses waiting, and what they have read in it.
  std::chrono::milliseconds slow_begin_{};
  std::chrono::milliseconds slow_end_ = -kStallTime;
  std::atomic<std::size_t> slowly_read_ = 0;
  Closed closed_;
  std::mutex mutex_;  // connections begin and end on several threads
  boost::intrusive::list<Holder> holders_;
};

}  // namespace quorate::net
