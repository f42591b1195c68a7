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
  Status rows(FunctionRef<Status(const mvcc::StoredRow&)> take) const override;
  Status others(
      FunctionRef<void(replica::BucketChange)> take_change,
      FunctionRef<void(v2store::NodeChange, v2store::EventIndex)> take_node) const override;

 private:
  const RestorePlan& plan_;
};

}  // namespace quorate::backup
