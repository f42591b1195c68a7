// The slow half of a compaction: walks the index in short slices between other work, then has the
// file delete what the index has forgotten.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "server/mvcc/row_set.h"
#include "server/mvcc/store.h"
#include "server/replica/corrupt/compaction_hashes.h"
#include "server/replica/ports.h"
#include "server/replica/read/read_pins.h"

namespace quorate::replica {

// Thread: main. One at a time; a compaction that comes meanwhile is carried out next, at the
// newest revision asked for.
class Compaction {
 public:
  // Has the file delete these rows, and calls `done` when they are gone.
  using Drop = std::function<void(mvcc::RowSet rows, Callback<void()> done)>;
  // Everything up to this revision is gone from index and file.
  using Finished = std::function<void(Revision)>;

  Compaction(mvcc::Store& store, CompactionHashes& hashes, ReadPins& pins, TaskPort& tasks,
             Drop drop, Finished finished);
  ~Compaction() { pins_.on_cleared({}); }
  Compaction(const Compaction&) = delete;
  Compaction& operator=(const Compaction&) = delete;

  // `before`: the compacted revision until now. Requires: the table refuses reads before `at`.
  void start(Revision at, Revision before);
  // What an earlier process did not finish. Its hash is not to be had: some rows are gone already.
  void resume(Revision at);
  [[nodiscard]] bool is_running() const { return current_.has_value(); }
  [[nodiscard]] bool has_next() const { return next_.has_value(); }

 private:
  struct Task {
    Revision at;
    std::optional<Revision> before;  // nothing: no hash
  };

  void add(const Task& task);
  void begin_next();
  void wait_or_walk();
  void walk();

  mvcc::Store& store_;
  CompactionHashes& hashes_;
  ReadPins& pins_;
  TaskPort& tasks_;
  Drop drop_;
  Finished finished_;
  std::optional<Task> current_;
  std::optional<Task> next_;
  std::uint64_t epoch_ = 0;  // reads before it may still see what would be dropped
  bool is_waiting_ = false;  // for those reads
  std::string from_;         // the key to go on with
  mvcc::RowSet dropped_;
};

}  // namespace quorate::replica
