// A running member's files: the WAL, the backend, and the snapshots that come and go.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "server/bootstrap/start.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/open/snapshot_loader.h"
#include "server/runtime/runtime.h"
#include "server/wiring/snapshots.h"

namespace quorate {

// Thread: main.
class Storage {
 public:
  // Opens the data directory. Throws std::runtime_error with a message if it cannot be used.
  Storage(Runtime& runtime, bootstrap::Start& start);

  // Writes the first entries of a new member. `ready` is called from the loop once they are
  // durable.
  void start(std::function<void()> ready);
  void tick();  // about once a second
  // Ends all work on the backend. Call before the replica is destroyed: reads refer to the replica,
  // and the backend's writer reads rows that the replica holds. Requires: the loop is stopped.
  void close();

  [[nodiscard]] datadir::DataDir& data() { return data_; }
  [[nodiscard]] Snapshots& snapshots() { return snapshots_; }
  // Requires, for these two: close() was not called.
  [[nodiscard]] backend::Backend& backend() { return *data_.backend; }
  [[nodiscard]] replica::SnapshotPort& snapshot_loader() { return *snapshot_loader_; }

 private:
  net::Loop& loop_;
  std::filesystem::path member_dir_;
  Snapshots snapshots_;
  datadir::DataDir data_;
  std::unique_ptr<datadir::SnapshotLoader> snapshot_loader_;
};

}  // namespace quorate
