// Replaces the backend's file with a snapshot that SnapshotReceiver has finished, and loads it. The
// keys are indexed on another thread: a million keys take about a second.
#pragma once

#include <optional>

#include "common/executor.h"
#include "common/id.h"
#include "common/sys/worker_thread.h"
#include "server/backend/backend.h"
#include "server/datadir/layout.h"
#include "server/replica/apply/restored.h"

namespace quorate::datadir {

// Thread: main.
class SnapshotLoader final : public replica::SnapshotPort {
 public:
  // The backend and the executor must outlive this loader.
  SnapshotLoader(Layout layout, ClusterId cluster, backend::Backend& backend, Executor& executor)
      : layout_{std::move(layout)}, cluster_{cluster}, backend_{backend}, executor_{executor} {}

  void load(const raft::SnapshotMeta& snapshot,
            Callback<void(Result<replica::Restored>)> loaded) override;

 private:
  [[nodiscard]] Result<replica::Restored> read(backend::Loaded buckets) const;

  Layout layout_;
  ClusterId cluster_;
  backend::Backend& backend_;
  Executor& executor_;
  std::optional<WorkerThread> thread_;  // only while a snapshot is read
};

}  // namespace quorate::datadir
