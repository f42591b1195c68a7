// What a member's disk holds of its log: the writes that were synced, one after the other.
#pragma once

#include <optional>
#include <vector>

#include "server/raft/node.h"

namespace quorate::raft::testing {

struct DurableLog {
  HardState hard_state;
  Index start_index;  // the entry before the first one kept
  Term start_term;
  std::vector<Entry> entries;
  std::optional<SnapshotMeta> snapshot;  // the newest one received

  // Requires: the write leaves no gap in the log and does not lower the term.
  void write(const Persist& persist);
  // Forgets entries up to `index`. Requires: index <= last_index().
  void release(Index index);

  [[nodiscard]] Index last_index() const { return Index{start_index.value() + entries.size()}; }
  [[nodiscard]] std::optional<Term> term_of(Index index) const;
  // The state at a restart, with a state machine at `applied`.
  [[nodiscard]] Restored restored(Index applied, const ConfState& conf) const;
};

}  // namespace quorate::raft::testing
