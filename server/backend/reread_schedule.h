// When a member reads its backend again after a read error.
#pragma once

#include <algorithm>

namespace quorate::backend {

// A network disk may return in seconds, but a bad sector stays, and each attempt reads the file up
// to it. So the pause doubles, from a second up to an hour.
class RereadSchedule {
 public:
  // A reading that somebody has requested during a pause does not prolong it.
  void note_failure() {
    if (ticks_left_ > 0) return;
    ticks_left_ = next_pause_ticks_;
    next_pause_ticks_ = std::min(2 * next_pause_ticks_, kPauseTicksMax);
  }
  void note_success() { *this = {}; }
  // Call about once a second. True if a reading is due.
  [[nodiscard]] bool tick() { return ticks_left_ > 0 && --ticks_left_ == 0; }

 private:
  static constexpr int kPauseTicksMax = 3600;

  int next_pause_ticks_ = 1;
  int ticks_left_ = 0;
};

}  // namespace quorate::backend
