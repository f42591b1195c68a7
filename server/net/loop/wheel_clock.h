// Turns a wheel of timers by real time. The loop sleeps while nothing is due: waking it a hundred
// times a second would cost an idle server 0.7% of a processor.
#pragma once

#include <memory>

#include "server/net/loop/loop.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::net {

// Thread: that of the loop, and of the wheel. Both outlive it.
class WheelClock {
 public:
  WheelClock(Loop& loop, TimerWheel& wheel);
  ~WheelClock();

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::net
