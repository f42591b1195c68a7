// The fake clock and its queue of actions. The order is deterministic: actions that are due at the
// same moment run in the order in which they were scheduled.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <vector>

namespace quorate::sim {

using Time = std::chrono::microseconds;  // since the start of the world

class Scheduler {
 public:
  using Action = std::function<void()>;

  [[nodiscard]] Time now() const { return now_; }
  void after(Time delay, Action action);
  // Moves the clock to the next action and runs it. False when nothing is left to happen.
  bool run_next();

 private:
  struct Due {
    Time when;
    std::uint64_t number;
    Action action;
  };
  static bool is_later(const Due& a, const Due& b);

  Time now_{};
  std::uint64_t next_number_ = 0;
  std::vector<Due> heap_;  // the next one in front
};

}  // namespace quorate::sim
