// A thread that runs posted work. Threads exchange values by posting to each other.
#pragma once

#include "common/callback.h"

namespace quorate {

class Executor {
 public:
  virtual ~Executor() = default;
  // Runs `work` later on the executor's thread, after all work that the calling thread posted
  // before. May be called from any thread. Never runs `work` inside the call.
  virtual void post(Callback<void()> work) = 0;
};

}  // namespace quorate
