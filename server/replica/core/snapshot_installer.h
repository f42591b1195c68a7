// Replaces this member's state with a snapshot from the leader. Meanwhile the member goes on taking
// part in Raft.
//
//   1. The WAL begins behind the snapshot. From here on, a restart would install it too.
//   2. The command and the compaction under way end, and the backend writes what was applied.
//   3. The gate closes. The snapshot replaces the backend's file, and its keys are indexed.
//   4. The gate opens, the replica restores the state, and the later entries are applied.
//
// From step 3 to step 4, memory holds the old state and the backend holds the new one. No data may
// pass between the two in that time.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "server/replica/apply/restored.h"
#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/core.h"
#include "server/replica/storage/backend_gate.h"

namespace quorate::replica {

// Thread: main.
class SnapshotInstaller {
 public:
  using Restore = std::function<Status(const Restored&)>;

  // The arguments must outlive this installer.
  SnapshotInstaller(const Core& core, SnapshotPort* snapshots, BackendGate& gate,
                    BackendFlusher& flusher, Restore restore_state)
      : core_{core},
        snapshots_{snapshots},
        gate_{gate},
        flusher_{flusher},
        restore_{std::move(restore_state)} {}

  // Call once the WAL on the disk begins after this snapshot.
  void add(const raft::SnapshotMeta& snapshot) { next_ = snapshot; }
  // Call at the end of each turn in which no command waits for rows.
  void end_turn();
  [[nodiscard]] bool is_waiting() const { return next_.has_value(); }
  [[nodiscard]] bool is_busy() const { return is_busy_; }

  // Calls back when the backend has everything applied so far. During an installation, that is
  // after its end.
  void when_written(Callback<void()> done);
  // Releases the callers that wait for the end of an installation, now and from now on.
  void stop();

 private:
  void load(const raft::SnapshotMeta& snapshot);
  void finish(const raft::SnapshotMeta& snapshot, const Result<Restored>& loaded);

  Core core_;
  SnapshotPort* snapshots_;
  BackendGate& gate_;
  BackendFlusher& flusher_;
  Restore restore_;
  std::optional<raft::SnapshotMeta> next_;
  bool is_busy_ = false;
  bool is_stopped_ = false;
  std::vector<Callback<void()>> waiting_;  // for the end of the installation
};

}  // namespace quorate::replica
