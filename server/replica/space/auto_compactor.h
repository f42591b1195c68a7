// Compacts the history on its own, as --auto-compaction-mode and --auto-compaction-retention say.
#pragma once

#include <memory>
#include <string>

#include "server/replica/core/core.h"
#include "server/replica/space/auto_compaction.h"

namespace quorate::replica {

// Proposes a compaction, and logs it with the name of the mode. `done` gets true once the store is
// compacted that far. `core` must outlive the proposal.
void auto_compact(const Core& core, Revision at, const std::string& mode,
                  Callback<void(bool)> done);

// Keeps the retention. See size_compactor.h for the quota.
// Thread: main.
class AutoCompactor {
 public:
  explicit AutoCompactor(const Core& core);

  void tick();

 private:
  Core core_;
  std::unique_ptr<AutoCompaction> policy_;  // null: off
  bool is_running_ = false;
};

}  // namespace quorate::replica
