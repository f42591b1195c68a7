// The refusal for which WatchStream::check_again() pauses a watch instead of cancelling it. A
// paused watch gets neither events nor progress, and no compaction waits for it. It resumes from
// its cursor when a later check permits it.
#pragma once

#include "common/result.h"

namespace quorate::watch {

[[nodiscard]] inline Error paused() {
  return {Code::aborted, "paused"};
}

}  // namespace quorate::watch
