// Builds a WAL's contents from its records, in order. Refuses records that contradict each other.
#pragma once

#include "server/wal/contents.h"
#include "server/wal/format.h"

namespace quorate::wal {

// Errors are Code::data_loss. They describe the current group, but do not say where it is.
class Replay {
 public:
  Status apply(std::vector<Record> records);

  // The last entry and the hard state after the records applied so far.
  [[nodiscard]] LogEnd end() const;
  // Requires: a head was applied.
  [[nodiscard]] Contents take() { return std::move(contents_); }

 private:
  Status apply(const Head& head);
  Status apply(EntryRun& run);
  Status apply(const raft::HardState& state);
  Status apply(raft::SnapshotMeta& snapshot);

  bool is_begun_ = false;
  bool starts_at_snapshot_ = false;  // false: the WAL starts where older segments were dropped
  Contents contents_;
};

}  // namespace quorate::wal
