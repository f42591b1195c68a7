// Shows other threads whether a thread gets on with its work. A beat is one plain store.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <unistd.h>

namespace quorate {

// Thread: its own thread calls beat() and rest(). Any thread may read.
class Pulse {
 public:
  // Lives as long as the calling thread.
  [[nodiscard]] static Pulse& of_this_thread() {
    thread_local Pulse pulse;
    return pulse;
  }

  void beat() { set((count() | 1) + 2); }  // the thread begins another step of its work
  void rest() { set((count() | 1) + 1); }  // it has no work until the next beat

  // The number of the present step, or nothing while the thread rests.
  [[nodiscard]] std::optional<std::uint64_t> step() const {
    const std::uint64_t now = count();
    return now % 2 == 1 ? std::optional{now} : std::nullopt;
  }
  [[nodiscard]] pid_t thread() const { return thread_; }

 private:
  [[nodiscard]] std::uint64_t count() const { return count_.load(std::memory_order_relaxed); }
  void set(std::uint64_t value) { count_.store(value, std::memory_order_relaxed); }

  const pid_t thread_ = ::gettid();
  std::atomic<std::uint64_t> count_{0};  // odd while the thread works
};

}  // namespace quorate
