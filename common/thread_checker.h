// Checks that only one thread uses an object. Each public method of such an object begins with
// `thread_checker_.check();`.
#pragma once

#include <thread>

#include "common/ensure.h"

namespace quorate {

// Binds to the first thread that calls check(). A call from another thread aborts.
class ThreadChecker {
 public:
  void check() {
    const auto me = std::this_thread::get_id();
    if (owner_ == std::thread::id{}) owner_ = me;
    ENSURE(owner_ == me);
  }

 private:
  std::thread::id owner_{};
};

}  // namespace quorate
