// Reads the changes between a plan's snapshot and the plan's end from the archive, for a restore.
#pragma once

#include "server/backup/restore/restore_plan.h"
#include "server/datadir/snapshot/import_snapshot.h"

namespace quorate::backup {

class ArchivedChanges final : public datadir::LaterChanges {
 public:
  // The plan must outlive this object.
  explicit ArchivedChanges(const RestorePlan& plan) : plan_{plan} {}

  [[nodiscard]] std::uint64_t bytes() const override;
  [[nodiscard]] Revision compacted() const override { return plan_.compacted; }
  Status replay(TakeRow take, datadir::UnversionedState* state, Report report) const override;
  Status reread(const datadir::KeptRows& kept, TakeRow take, Report report) const override;
  // As replay(), with the time of each row's block, unless the block is late. `take` may fail.
  using TakeTimedRow = FunctionRef<Status(const mvcc::StoredRow&, std::optional<Clock::Wall>)>;
  Status replay_timed(TakeTimedRow take, datadir::UnversionedState* state, Report report) const;
  // Reads the rows as a restore does, and discards them.
  Status check() const;

 private:
  const RestorePlan& plan_;
};

}  // namespace quorate::backup
