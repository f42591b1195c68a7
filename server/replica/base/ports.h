// The replica's ports to the WAL, the backend and the event loop. Edges and simulations implement
// them. All calls and all callbacks happen on the main thread.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "common/callback.h"
#include "common/result.h"
#include "common/stop_process.h"
#include "server/backend_port/backend_port.h"
#include "server/raft/node.h"
#include "server/replica/base/peer_port.h"

namespace quorate::replica {

// Each change is written three times: to the WAL, to SQLite's write-ahead file, and to the backend.
inline constexpr std::uint64_t kCopiesOnDisk = 3;

// The WAL. Writes complete in order.
class LogPort {
 public:
  virtual ~LogPort() = default;
  virtual void append(raft::Persist batch, Callback<void()> durable) = 0;
  // Nothing up to `index` will be needed from the WAL any more.
  virtual void release(Index index) = 0;

  // The free space of the data directory, without the reserve for deletes and compactions. The
  // estimate is low while entries arrive quickly.
  [[nodiscard]] virtual std::uint64_t free_bytes() const {
    return std::numeric_limits<std::uint64_t>::max();
  }

  // ---- Released entries that followers lack
  [[nodiscard]] virtual bool has_space_to_keep() const { return false; }
  // The entries after this index can be fetched even after their release, until the process ends.
  virtual void keep_after(std::optional<Index> /*index*/) {}
  using Fetched = Callback<void(Result<std::vector<raft::Entry>>)>;
  virtual void fetch(const raft::Fetch& /*fetch*/, Fetched /*done*/) {}
};

struct Restored;

// The snapshots that leaders have sent, each durable in a file of its own.
class SnapshotPort {
 public:
  virtual ~SnapshotPort() = default;
  // Replaces the backend's file with the snapshot, and reads it. Requires: no read or write of the
  // backend is under way, and none begins before `loaded` is called.
  virtual void load(const raft::SnapshotMeta& snapshot,
                    Callback<void(Result<Restored>)> loaded) = 0;
};

// The saved copy of the key index. A start reads the rows that came after it, so a compaction must
// not drop one of those.
class IndexPort {
 public:
  virtual ~IndexPort() = default;
  // Calls back once a compaction at this revision may change the index and drop rows.
  virtual void before_compaction(Revision at, Callback<void()> go_on) = 0;
  // A snapshot has replaced the index. Requires: no compaction waits.
  virtual void replaced() = 0;
};

// Runs work that must not hold up the current turn: soon, after the work that is ready now.
class TaskPort {
 public:
  virtual ~TaskPort() = default;
  virtual void later(Callback<void()> work) = 0;
  // The member's process has to end. The message tells the operator why, and what to do.
  virtual void halt(const std::string& message) { stop_process(message); }
  // The same, because a majority of the voters has another history than this member.
  virtual void halt_corrupt(const std::string& message) { halt(message); }
};

}  // namespace quorate::replica
