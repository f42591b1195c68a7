// The memory for answers (--client-memory-bytes), shared by everybody who is being answered.
//
// Nobody knows how long an answer is before its rows are read. So an answer begins with a small
// share of the memory, which grows while there is room. One that cannot grow gives everything back
// and waits for twice as much as it had. Nobody keeps memory while waiting for more: two long
// answers cannot block each other for good, and each gets through when it is first in the queue.
//
// Example, with room for 100 MB: A and B are 80 MB each and begin together. At 50 MB each there is
// no more room, and B cannot grow: it gives its 50 MB back and waits for 100. A goes on. Once A's
// answer has left, B begins anew and has all the room it needs.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <boost/intrusive/list.hpp>

#include "common/callback.h"
#include "server/net/http.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::http {

// Thread: main. Outlives the shares.
class ResponseBudget {
 public:
  // `patience`: how long an answer waits for room before it is given up.
  ResponseBudget(std::size_t bytes_max, std::chrono::nanoseconds timeout, net::TimerWheel& timers)
      : bytes_max_{bytes_max}, timeout_{timeout}, timers_{timers} {}

  // What connections hold counts too; set by the application that serves them.
  void set_load(const net::Load& load) { load_ = &load; }

  // Answers of one row have a queue of their own, and an eighth more room that no other takes: they
  // never wait for long ones.
  enum class Queue : std::uint8_t { one_row, many_rows };

  [[nodiscard]] std::chrono::nanoseconds timeout() const { return timeout_; }
  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  [[nodiscard]] std::size_t free_bytes(Queue queue = Queue::many_rows) const;
  // Waiting for more would never end: there is always a little on its way to somebody.
  [[nodiscard]] std::size_t awaited_bytes_max() const { return bytes_max_ - bytes_max_ / 8; }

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

    // False when there is no room for so many bytes.
    [[nodiscard]] bool grow_to(std::size_t bytes);

   private:
    friend class ResponseBudget;
    Share(ResponseBudget& budget, Queue queue, std::size_t bytes);
    void swap(Share& other) noexcept {
      std::swap(budget_, other.budget_);
      std::swap(queue_, other.queue_);
      std::swap(bytes_, other.bytes_);
    }
    ResponseBudget* budget_ = nullptr;
    Queue queue_ = Queue::many_rows;
    std::size_t bytes_ = 0;
  };

  using Begin = Callback<void(Share)>;

  // A place in a queue. Destroying it leaves the queue, and nothing is called then.
  class Place : public boost::intrusive::list_base_hook<
                    boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    friend class ResponseBudget;
    std::size_t bytes_ = 0;
    Begin begin_;
    net::Timer timeout_;
  };

  // So many bytes at once, if there is room and nobody waits for room.
  [[nodiscard]] std::optional<Share> take(Queue queue, std::size_t bytes);
  // Calls `begin` with so many bytes in a later turn, or `give_up` when patience ends. Both may
  // destroy the place. Here and in take(), more than awaited_bytes_max() counts as that much.
  [[nodiscard]] std::unique_ptr<Place> wait(Queue queue, std::size_t bytes, Begin begin,
                                            Callback<void()> give_up);

 private:
  struct Line {
    boost::intrusive::list<Place, boost::intrusive::constant_time_size<false>> places;
    // False while the places only wait for the next look. New answers may then pass them. If they
    // could not, clients that ask again at once would keep the line long, and slow, for ever.
    bool lacks_capacity = false;
  };

  [[nodiscard]] bool has_capacity_for(Queue queue, std::size_t bytes) const;
  [[nodiscard]] std::optional<Share> share_out(Queue queue, std::size_t bytes);
  [[nodiscard]] Line& line(Queue queue) { return lines_[static_cast<std::size_t>(queue)]; }
  void look_again();
  void serve(Queue queue);

  std::size_t bytes_max_;
  std::chrono::nanoseconds timeout_;
  net::TimerWheel& timers_;
  const net::Load* load_ = nullptr;
  std::size_t shared_ = 0;       // bytes of all shares
  std::size_t begun_bytes_ = 0;  // since the last look
  std::array<Line, 2> lines_;
  net::Timer next_look_;  // armed while anybody waits, or begun_bytes_ is not 0
};

}  // namespace quorate::http
