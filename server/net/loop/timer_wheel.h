// Many deadlines, each set and dropped in O(1). For slow clients and grpc-timeout.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>

#include "common/callback.h"

namespace quorate::net {

class TimerWheel;

// One deadline, embedded in what it guards; at most one at a time. Destruction disarms it.
// Thread: that of its wheel.
class Timer {
 public:
  Timer() = default;
  ~Timer() { disarm(); }
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;

  [[nodiscard]] bool is_armed() const { return wheel_ != nullptr; }
  void disarm();

 private:
  friend class TimerWheel;
  TimerWheel* wheel_ = nullptr;  // null = not armed
  Timer* next_ = nullptr;
  Timer* previous_ = nullptr;
  std::uint64_t due_ = 0;  // in ticks of the wheel
  Callback<void()> fire_;
};

// Rounds deadlines up to whole ticks. Outlives its timers.
class TimerWheel {
 public:
  static constexpr std::chrono::milliseconds kTick{10};

  // Advances the wheel, and may sleep while no timer is due.
  class Clock {
   public:
    // Ticks since the wheel began, including those that advance() has not been given yet.
    [[nodiscard]] virtual std::uint64_t ticks() const = 0;
    // A timer is due at this tick.
    virtual void wake_by(std::uint64_t tick) = 0;

   protected:
    ~Clock() = default;
  };

  TimerWheel();
  // Null: time passes by advance() alone.
  void follow(Clock* clock) { clock_ = clock; }

  // Calls `fire` once when `after` has passed, unless disarmed or armed anew before.
  void arm(Timer& timer, std::chrono::nanoseconds after, Callback<void()> fire);
  // Moves the time on by this many ticks, and runs the timers that are due.
  void advance(std::uint64_t ticks);
  // No timer is due before the returned number of ticks, which is at most `ticks_max`. Requires:
  // `ticks_max` is less than one revolution of the wheel.
  [[nodiscard]] std::uint64_t quiet_ticks(std::uint64_t ticks_max) const;
  // Time since the start.
  [[nodiscard]] std::chrono::nanoseconds now() const { return ticks_now() * kTick; }
  [[nodiscard]] std::size_t armed() const { return armed_; }

 private:
  friend class Timer;
  static constexpr std::size_t kSlots = 1024;

  [[nodiscard]] std::uint64_t ticks_now() const {
    return clock_ == nullptr ? now_ : clock_->ticks();
  }
  void link(Timer& timer);
  void unlink(Timer& timer);
  void run_slot(std::size_t slot);

  Clock* clock_ = nullptr;
  std::uint64_t now_ = 0;  // the total of all calls to advance()
  std::size_t armed_ = 0;
  std::array<Timer, kSlots> slots_;  // heads of rings
};

}  // namespace quorate::net
