// A simulated machine's clocks. The wall clock can be set.
#pragma once

#include "common/clock.h"
#include "tests/sim/scheduler.h"

namespace quorate::sim {

class MachineClock final : public Clock {
 public:
  explicit MachineClock(const Scheduler& scheduler) : scheduler_{scheduler} {}
  [[nodiscard]] Steady now() const override { return Steady{scheduler_.now()}; }
  [[nodiscard]] Wall wall() const override {
    return Wall{std::chrono::hours{1'000} + scheduler_.now() + offset_};
  }
  void set_off(Time by) { offset_ += by; }

 private:
  const Scheduler& scheduler_;
  Time offset_{};
};

}  // namespace quorate::sim
