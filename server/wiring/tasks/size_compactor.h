// Carries out --auto-compaction-mode=size: measures the history once the store is nearly full, and
// does what server/replica/storage/size_compaction.h decides.
//
// Each member does that for its own memory and disk. For the quota, the leader does. So does any
// member on which a write waits for space, because its leader may be etcd, lack the flag, or have a
// smaller file.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "common/sys/worker_thread.h"
#include "server/replica/replica.h"
#include "server/replica/storage/history_walk.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Thread: main.
class SizeCompactor {
 public:
  // The arguments must outlive the compactor.
  SizeCompactor(Runtime& runtime, replica::Replica& replica);

  void end_turn();
  // Ends the thread. Call before the storage closes. Requires: the loop is stopped.
  void close();

 private:
  struct Measurement {
    Clock::Steady begun;
    Revision compacted;
    replica::ReadPin pin;
    replica::HistoryWalk walk;  // the worker's, once the walk is done
  };

  [[nodiscard]] bool is_due(const replica::StoreUse& use) const;
  void measure(const replica::StoreUse& use);
  [[nodiscard]] bool goes_on();
  void walk();
  void decide(const replica::MeasuredHistory& history);
  void ended(bool must_retry);

  Runtime& runtime_;
  replica::Replica& replica_;
  const std::string backend_path_;
  std::optional<Measurement> measurement_;
  bool is_busy_ = false;     // it measures, or waits for its compaction's entry
  bool must_retry_ = false;  // after a rest, even if writes wait
  Clock::Steady rests_until_;
  // At the beginning of the last measurement. The use is reset when that no longer holds.
  replica::StoreUse measured_;
  Revision measured_revision_;
  std::atomic<bool> is_closed_{false};
  std::optional<WorkerThread> worker_;  // from its first work on
};

}  // namespace quorate
