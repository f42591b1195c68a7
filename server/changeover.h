// A member that has received the leader's whole state changes over to it, while it goes on taking
// part in consensus and answering clients.
//
//   the log begins behind the state        begin(): from here on a restart would change over, too
//   nothing is applied any more, the table's file has all that was
//   the file takes the received table over
//   the keys are indexed, on another thread: a million of them take about a second
//   the replica adopts what the file holds, and the log goes on
#pragma once

#include <optional>

#include "common/executor.h"
#include "common/log.h"
#include "common/worker_thread.h"
#include "server/data/layout.h"
#include "server/replica/replica.h"
#include "server/store/table_file.h"

namespace quorate {

// Home: state thread.
class Changeover {
 public:
  // All but the layout outlive it.
  Changeover(data::Layout layout, store::TableFile& table, replica::Replica& replica,
             Executor& home, Log log)
      : layout_{std::move(layout)},
        table_{table},
        replica_{replica},
        home_{home},
        log_{std::move(log)} {}

  // The log on the disk begins behind this state, which data::StateReceiver has finished.
  void begin(const raft::SnapshotMeta& snapshot) { next_ = snapshot; }
  void tick();  // from time to time
  [[nodiscard]] bool is_busy() const { return is_busy_; }

 private:
  void take_over();
  void index(store::Loaded loaded);
  void adopt();

  data::Layout layout_;
  store::TableFile& table_;
  replica::Replica& replica_;
  Executor& home_;
  Log log_;
  std::optional<raft::SnapshotMeta> next_;
  raft::SnapshotMeta current_;
  bool is_busy_ = false;
  replica::Restored state_;  // while it is indexed: the thread's
  std::optional<WorkerThread> thread_;
};

}  // namespace quorate
