// Chooses the time of each block of an archive. Pure.
//
// A block has the time of its newest Raft entry (replica/base/entry_time.h), however late this
// member applies it. Only entries from etcd or an earlier release get the present time.
#pragma once

#include <algorithm>

#include "server/backup/archive_format.h"

namespace quorate::backup {

class BlockTimes {
 public:
  struct Choice {
    Clock::Wall time;
    Timing timing = Timing::exact;
  };

  // The archive has an exact block of this time.
  void continue_from(Clock::Wall time) { last_ = std::max(last_, time); }
  // Ensures: an exact time is not earlier than the one before, unless this clock was set back.
  [[nodiscard]] Choice next(const replica::BackendBatch& batch, Clock::Wall now);

 private:
  Clock::Wall last_;  // no later entry was committed before it
};

}  // namespace quorate::backup
