// Disarms this member's NOSPACE alarm once the member has space again. Maintenance scripts often
// wait for a healthy endpoint before they disarm, and no endpoint is healthy during an alarm.
// History that compaction by size can drop counts as space. The next put waits for that compaction.
//
// Only a member knows its own use and quota. So an alarm that names an etcd, or no member, stays.
#pragma once

#include <optional>

#include "server/replica/core/snapshot_installer.h"
#include "server/replica/space/quota.h"

namespace quorate::replica {

// Thread: main.
class SpaceAlarm {
 public:
  // The arguments must outlive this.
  SpaceAlarm(const Core& core, const Quota& quota, const SnapshotInstaller& installer)
      : core_{core}, quota_{quota}, installer_{installer} {}

  void tick();

 private:
  [[nodiscard]] bool is_needless() const;
  void disarm();

  Core core_;
  const Quota& quota_;
  const SnapshotInstaller& installer_;
  std::optional<Clock::Steady> needless_since_;
  bool is_disarming_ = false;
};

}  // namespace quorate::replica
