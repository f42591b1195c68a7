#include "server/net/loop/timer_wheel.h"

#include <algorithm>
#include <utility>

namespace quorate::net {

void Timer::disarm() {
  if (wheel_ == nullptr) return;
  wheel_->unlink(*this);
  fire_ = nullptr;
}

TimerWheel::TimerWheel() {
  for (Timer& head : slots_) head.next_ = head.previous_ = &head;
}

void TimerWheel::arm(Timer& timer, std::chrono::nanoseconds after, Callback<void()> fire) {
  timer.disarm();
  const auto wait = std::max(after, std::chrono::nanoseconds{0});
  // Round up, and add one because part of the current tick has already passed.
  const auto ticks = wait / kTick + (wait % kTick > std::chrono::nanoseconds{0} ? 1 : 0) + 1;
  timer.due_ = ticks_now() + static_cast<std::uint64_t>(ticks);
  timer.fire_ = std::move(fire);
  link(timer);
  if (clock_ != nullptr) clock_->wake_by(timer.due_);
}

std::uint64_t TimerWheel::quiet_ticks(std::uint64_t ticks_max) const {
  if (armed_ == 0) return ticks_max;
  for (std::uint64_t ticks = 1; ticks < ticks_max; ++ticks) {
    const Timer& head = slots_[(now_ + ticks) % kSlots];
    if (head.next_ != &head) return ticks;
  }
  return ticks_max;
}

void TimerWheel::link(Timer& timer) {
  Timer& head = slots_[timer.due_ % kSlots];
  timer.wheel_ = this;
  timer.next_ = &head;
  timer.previous_ = head.previous_;
  head.previous_->next_ = &timer;
  head.previous_ = &timer;
  ++armed_;
}

void TimerWheel::unlink(Timer& timer) {
  timer.previous_->next_ = timer.next_;
  timer.next_->previous_ = timer.previous_;
  timer.next_ = timer.previous_ = nullptr;
  timer.wheel_ = nullptr;
  --armed_;
}

void TimerWheel::advance(std::uint64_t ticks) {
  for (; ticks > 0; --ticks) {
    ++now_;
    if (armed_ > 0) run_slot(now_ % kSlots);
  }
}

void TimerWheel::run_slot(std::size_t slot) {
  // A callback may arm and disarm any timer. So first move the slot's ring to a local list, where
  // disarm() works too. Timers of later rounds return to the slot.
  Timer due;
  Timer& head = slots_[slot];
  if (head.next_ == &head) return;
  due.next_ = head.next_;
  due.previous_ = head.previous_;
  due.next_->previous_ = due.previous_->next_ = &due;
  head.next_ = head.previous_ = &head;
  while (due.next_ != &due) {
    Timer& timer = *due.next_;
    unlink(timer);
    if (timer.due_ > now_) {
      link(timer);
      continue;
    }
    Callback<void()> fire = std::move(timer.fire_);
    fire();
  }
}

}  // namespace quorate::net
