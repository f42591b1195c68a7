// Lets a failed ENSURE print the state of the objects that belong to the failing thread.
#pragma once

#include <functional>
#include <utility>

#include "common/ensure.h"

namespace quorate {

// While this object exists, a failed ENSURE on its thread calls `dump`. A failure on another thread
// does not, because it must not look at this thread's objects. At most one exists at a time.
class DumpOnFailure {
 public:
  explicit DumpOnFailure(std::function<void()> dump) : dump_{std::move(dump)} {
    of_this_thread_ = this;
    set_ensure_dump_hook([] {
      if (of_this_thread_ != nullptr) of_this_thread_->dump_();
    });
  }
  ~DumpOnFailure() {
    set_ensure_dump_hook(nullptr);
    of_this_thread_ = nullptr;
  }
  DumpOnFailure(const DumpOnFailure&) = delete;
  DumpOnFailure& operator=(const DumpOnFailure&) = delete;

 private:
  // The hook has no state.
  static inline thread_local const DumpOnFailure* of_this_thread_ = nullptr;

  std::function<void()> dump_;
};

}  // namespace quorate
