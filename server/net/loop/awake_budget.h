// How long an event loop may poll for events instead of sleeping.
#pragma once

#include <algorithm>
#include <chrono>

#include "common/clock.h"

namespace quorate::net {

// Thread: its loop.
class AwakeBudget {
 public:
  using Duration = std::chrono::nanoseconds;

  void earn(Duration time, Clock::Steady now) {
    if (now >= crowded_until_) left_ = std::min(left_ + time, kSavedMax);
  }

  // How long the loop may poll in its next pause. Zero: the loop sleeps at once.
  [[nodiscard]] Duration allowance() const { return std::min(left_, kPauseMax); }

  // Call when the loop has found no event, has yielded its processor, and runs again.
  void spend(Clock::Steady begin, Clock::Steady end) {
    const Duration time = end - begin;
    left_ -= std::min(left_, time);
    if (time < kCrowdedTime) return;
    left_ = {};
    crowded_until_ = end + std::min(kCrowdedFactor * time, kCrowdedMax);
  }

 private:
  static constexpr Duration kPauseMax = std::chrono::microseconds{300};
  static constexpr Duration kSavedMax = std::chrono::milliseconds{1};
  // If a yield takes this long, another program is busy on this processor. An event preempts that
  // program only if the loop is asleep. So the loop stops polling for a multiple of the yield's
  // time.
  static constexpr Duration kCrowdedTime = std::chrono::microseconds{1500};
  static constexpr int kCrowdedFactor = 30;
  static constexpr Duration kCrowdedMax = std::chrono::seconds{1};

  Duration left_{};
  Clock::Steady crowded_until_;
};

}  // namespace quorate::net
