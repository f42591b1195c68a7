#include "server/net/loop/wheel_clock.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include <boost/asio/steady_timer.hpp>

namespace quorate::net {
namespace {

constexpr std::uint64_t kTicksAsleepMax = 1000;  // ten seconds

}  // namespace

class WheelClock::State final : public TimerWheel::Clock {
 public:
  State(Loop& loop, TimerWheel& wheel) : wheel_{wheel}, timer_{loop.context()} {
    wheel_.follow(this);
    sleep();
  }
  ~State() { wheel_.follow(nullptr); }

  [[nodiscard]] std::uint64_t ticks() const override {
    return static_cast<std::uint64_t>((std::chrono::steady_clock::now() - begun_) /
                                      TimerWheel::kTick);
  }

  void wake_by(std::uint64_t tick) override {
    if (tick >= wakes_at_) return;
    wakes_at_ = tick;
    timer_.expires_at(begun_ + tick * TimerWheel::kTick);
    timer_.async_wait([this](boost::system::error_code error) {
      if (!error) wake();
    });
  }

 private:
  void sleep() {
    const std::uint64_t until = turned_ + wheel_.quiet_ticks(kTicksAsleepMax);
    wakes_at_ = until + 1;
    wake_by(until);
  }

  void wake() {
    const std::uint64_t now = ticks();
    wakes_at_ = 0;  // mutes wake_by(); sleep() looks at all timers afterwards
    wheel_.advance(now - std::exchange(turned_, now));
    sleep();
  }

  TimerWheel& wheel_;
  boost::asio::steady_timer timer_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  std::uint64_t turned_ = 0;    // ticks given to the wheel so far
  std::uint64_t wakes_at_ = 0;  // the tick
};

WheelClock::WheelClock(Loop& loop, TimerWheel& wheel)
    : state_{std::make_unique<State>(loop, wheel)} {}

WheelClock::~WheelClock() = default;

}  // namespace quorate::net
