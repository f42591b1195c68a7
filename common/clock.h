// The source of time. It is injected, so that simulations can pass their own clock.
#pragma once

#include <chrono>

namespace quorate {

class Clock {
 public:
  using Steady = std::chrono::steady_clock::time_point;
  using Wall = std::chrono::system_clock::time_point;

  virtual ~Clock() = default;
  [[nodiscard]] virtual Steady now() const = 0;  // never goes back
  [[nodiscard]] virtual Wall wall() const = 0;   // UTC; may jump
};

// The operating system's clocks.
class SystemClock final : public Clock {
 public:
  [[nodiscard]] Steady now() const override { return std::chrono::steady_clock::now(); }
  [[nodiscard]] Wall wall() const override { return std::chrono::system_clock::now(); }
};

}  // namespace quorate
