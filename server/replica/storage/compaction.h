// The physical half of a compaction. It walks the index in short slices between other work, then
// has the backend delete the rows that the index has dropped.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/clock.h"
#include "server/mvcc/row_set.h"
#include "server/mvcc/store.h"
#include "server/replica/base/ports.h"
#include "server/replica/base/status.h"
#include "server/replica/read/read_pins.h"
#include "server/replica/storage/compaction_hashes.h"

namespace quorate::replica {

// Thread: main. One compaction runs at a time. Of those requested meanwhile, only the newest runs
// next.
class Compaction {
 public:
  // Calls `begin` when no watcher needs the rows of a compaction at this revision any more.
  using AwaitWatchers = std::function<void(Revision, Callback<void()> begin)>;
  // Has the backend delete these rows, and calls `done` when they are gone.
  using Drop = std::function<void(mvcc::RowSet rows, Callback<void()> done)>;
  // Called when the compaction at this revision is complete, in the index and in the backend.
  using Finished = std::function<void(Revision)>;

  // `index` may be null.
  Compaction(mvcc::Store& store, CompactionHashes& hashes, IndexPort* index, ReadPins& pins,
             TaskPort& tasks, AwaitWatchers await_watchers, Drop drop, Finished finished,
             const Clock& clock, Counters& counters);
  ~Compaction() { pins_.on_cleared({}); }
  Compaction(const Compaction&) = delete;
  Compaction& operator=(const Compaction&) = delete;

  // `before`: the previous compacted revision. Requires: the store refuses reads before `at`.
  void start(Revision at, Revision before);
  // Resumes a compaction that an earlier process did not finish. It gets no hash, because some rows
  // are gone already.
  void resume(Revision at);
  [[nodiscard]] bool is_running() const { return current_.has_value(); }
  [[nodiscard]] bool has_next() const { return next_.has_value(); }
  // The revision of the running compaction.
  [[nodiscard]] std::optional<Revision> running() const {
    return current_ ? std::optional{current_->at} : std::nullopt;
  }
  // The rows that it has taken out of the index. The backend may still have them.
  [[nodiscard]] const mvcc::RowSet& dropped() const { return dropped_; }

 private:
  struct Task {
    Revision at;
    std::optional<Revision> before;  // nothing: no hash
  };

  void add(const Task& task);
  void begin_next();
  void begin();
  void wait_or_walk();
  void walk();

  mvcc::Store& store_;
  CompactionHashes& hashes_;
  IndexPort* index_;
  ReadPins& pins_;
  TaskPort& tasks_;
  AwaitWatchers await_watchers_;
  Drop drop_;
  Finished finished_;
  const Clock& clock_;
  Counters& counters_;
  Clock::Steady begun_;  // of the current compaction
  std::optional<Task> current_;
  std::optional<Task> next_;
  std::uint64_t epoch_ = 0;  // reads of earlier epochs may still need the rows to drop
  bool is_waiting_ = false;  // for those reads
  std::string from_;         // the next key to visit
  mvcc::RowSet dropped_;
};

}  // namespace quorate::replica
