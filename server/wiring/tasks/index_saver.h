// Saves the key index of a large backend (datadir/open/saved_index.h): when many rows have come
// since the last time, before a compaction would drop one of those rows, after one has dropped most
// of the index, and at a clean stop. Deletes the file when the backend is no longer large.
#pragma once

#include <cstdint>
#include <optional>

#include "common/fs/posix_disk.h"
#include "common/sys/worker_thread.h"
#include "server/datadir/open/saved_index.h"
#include "server/replica/replica.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Thread: main. A worker thread writes the file.
class IndexSaver final : public replica::IndexPort {
 public:
  // The arguments must outlive this saver. The replica may be built later.
  IndexSaver(Runtime& runtime, replica::Replica& replica);

  // Call if the file holds exactly the restored state.
  void note_saved() { saved_ = now(); }
  void tick();  // about once a second
  // Gives up a save that is under way. Requires: the loop is stopped.
  void close();
  // Requires: close() was called, and the backend has all rows.
  void save_at_stop();
  void remove() const { datadir::remove_saved_index(disk_, layout_); }

  void before_compaction(Revision at, Callback<void()> go_on) override;
  void replaced() override;

 private:
  struct Point {
    RowNumber row;
    Revision revision;
    std::uint64_t put_bytes = 0;
    std::size_t index_bytes = 0;
  };
  struct Save {
    Point point;
    datadir::IndexEncoder encoder;
  };

  [[nodiscard]] Point now() const;
  [[nodiscard]] bool is_due() const;
  [[nodiscard]] bool has_shrunk_since(const Point& saved) const;
  void discard();
  void begin();
  void write_slice();
  template <class Work>
  void work(Work work, void (IndexSaver::*then)());
  void finish();
  void saved();
  void end();
  void continue_compaction();
  [[nodiscard]] WorkerThread& worker();

  Runtime& runtime_;
  replica::Replica& replica_;
  const datadir::Layout layout_;
  mutable PosixDisk disk_;  // has no state
  bool may_have_file_;
  std::optional<Point> saved_;
  std::optional<Save> save_;
  std::uint64_t saves_ = 0;  // begun or given up; responses to earlier ones are ignored
  Clock::Steady retry_at_;
  Revision compacted_;  // the last compaction that was allowed to change the index
  Revision waiting_at_;
  Callback<void()> waiting_;                    // a compaction at `waiting_at_`
  std::optional<datadir::IndexWriter> writer_;  // the worker's
  std::optional<WorkerThread> worker_;          // begins with its first work
};

}  // namespace quorate
