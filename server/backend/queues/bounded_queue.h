// A queue of limited length between two threads, so that both work at the same time.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "common/callback.h"
#include "common/ensure.h"

namespace quorate::backend {

enum class Pushed : std::uint8_t { taken, full, closed };

// Thread: two threads, one at each end.
template <class Item>
class BoundedQueue {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  explicit BoundedQueue(std::size_t items_max) : items_max_{items_max} { ENSURE(items_max > 0); }

  // ---- The producer

  // Waits for capacity until `latest`. Moves from `item` only if the result is `taken`.
  [[nodiscard]] Pushed push(Item& item, Instant latest = Instant::max()) {
    std::unique_lock lock{mutex_};
    const bool is_in_time = has_capacity_.wait_until(
        lock, latest, [this] { return is_closed_ || items_.size() < items_max_; });
    if (is_closed_) return Pushed::closed;
    if (!is_in_time) return Pushed::full;
    if (consumer_) {
      std::exchange(consumer_, nullptr)(std::move(item));
    } else {
      items_.push_back(std::move(item));
    }
    return Pushed::taken;
  }

  // ---- The consumer

  // Calls `consumer` with the next item: at once, or later on the producer's thread. The queue is
  // locked meanwhile, so `consumer` should only pass the item on. Requires: no call is pending.
  void take(Callback<void(Item)> consumer) {
    const std::lock_guard lock{mutex_};
    ENSURE(!consumer_);
    if (items_.empty()) {
      consumer_ = std::move(consumer);
      return;
    }
    consumer(pop());
  }

  // Returns the next item, if there is one.
  [[nodiscard]] std::optional<Item> try_take() {
    const std::lock_guard lock{mutex_};
    if (items_.empty()) return std::nullopt;
    return pop();
  }

  // The consumer wants no more items. Ensures: a push that delivered an item has left the queue.
  void close() {
    Callback<void(Item)> dropped;  // destroyed after the lock is released: it may own objects
    const std::lock_guard lock{mutex_};
    dropped = std::exchange(consumer_, nullptr);
    is_closed_ = true;
    has_capacity_.notify_one();
  }

 private:
  Item pop() {
    Item item = std::move(items_.front());
    items_.pop_front();
    // Wake the producer only when the queue is half empty, so that it wakes less often.
    if (items_.size() == items_max_ / 2) has_capacity_.notify_one();
    return item;
  }

  const std::size_t items_max_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable has_capacity_;
  std::deque<Item> items_;
  Callback<void(Item)> consumer_;  // a pending take(); set only while `items_` is empty
  bool is_closed_ = false;
};

}  // namespace quorate::backend
