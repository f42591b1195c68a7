// Carries out --auto-compaction-mode=size: measures the history once the store is nearly full, and
// does what size_compaction.h decides.
//
// Each member does that for its own memory and disk. For the quota, the leader does. So does any
// member on which a write waits for space, because its leader may be etcd, lack the flag, or have a
// smaller file. A member with a NOSPACE alarm must know its live data too (space_alarm.h).
#pragma once

#include <optional>

#include "server/replica/core/snapshot_installer.h"
#include "server/replica/space/history_walk.h"
#include "server/replica/space/quota.h"
#include "server/replica/space/recent_puts.h"

namespace quorate::replica {

// Thread: main.
class SizeCompactor {
 public:
  // The arguments must outlive the compactor.
  SizeCompactor(const Core& core, const Ports& ports, Quota& quota, const BackendFlusher& flusher,
                SnapshotInstaller& installer);

  void end_turn();

 private:
  struct Totals {
    std::int64_t puts = 0;
    std::int64_t deletes = 0;
    std::int64_t put_bytes = 0;
    std::int64_t memory_bytes = 0;
  };
  struct Measurement {
    Clock::Steady begun;
    Revision compacted;
    StoreUse guarded;
    ReadPin pin;
    HistoryWalk walk;  // goes to the port once it is done
  };

  void note_puts(const StoreUse& use);
  [[nodiscard]] bool is_due(const StoreUse& use) const;
  void measure(const StoreUse& use);
  [[nodiscard]] bool goes_on();
  void walk();
  void decide(const MeasuredHistory& history);
  void ended(bool must_retry);

  Core core_;
  TaskPort& tasks_;
  SizePort* sizes_;
  Quota& quota_;
  const BackendFlusher& flusher_;
  SnapshotInstaller& installer_;
  RecentPuts recent_;
  Totals noted_;  // at the end of the last turn
  std::optional<Measurement> measurement_;
  bool is_busy_ = false;     // it measures, or waits for its compaction's entry
  bool must_retry_ = false;  // after a rest, even if writes wait
  Clock::Steady rests_until_;
  // At the beginning of the last measurement. The use is reset when that no longer holds.
  StoreUse measured_;
  Revision measured_revision_;
};

}  // namespace quorate::replica
