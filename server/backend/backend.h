// The table on disk: SQLite, written behind by one thread and read by others.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/executor.h"
#include "common/log/log.h"
#include "server/replica/maintenance_port.h"
#include "server/replica/ports.h"
#include "server/v2/store/store.h"

namespace quorate::backend {

struct Options {
  std::string path;         // of the SQLite file; its -wal and -shm lie beside it
  std::size_t readers = 1;  // threads, each with a connection of its own
  bool syncs = true;        // false: --unsafe-no-fsync
  // The write-ahead file is copied into the table once it has grown so far.
  std::size_t checkpoint_bytes = 16 << 20;
};

// What a file said when it was opened.
struct Loaded {
  std::vector<replica::BucketChange> buckets;  // every small table's content; values always set
  Index applied;                               // 0 in a new file
  Term term;
};

// Thread: main. What it does happens on threads of its own.
class Backend final : public replica::BackendPort, public replica::MaintenancePort {
 public:
  // Opens or creates. Throws std::runtime_error with a sentence when the file cannot be used.
  Backend(const Options& options, Executor& executor, Log log);
  ~Backend() override;  // finishes what was asked, then checkpoints

  // For start-up, before anything is written.
  [[nodiscard]] Loaded load();
  // The table at `path` takes the place of this one. Requires: no read, write or drop is under way,
  // and none begins before `done` is called.
  void take_over(std::string path, Callback<void(Loaded)> done);
  // What goes with what was loaded: all rows, without values; those of each key in order.
  void load_rows(const std::function<void(const mvcc::Row&)>& take);
  // The keyspace of version 2. An error means that its rows are damaged.
  [[nodiscard]] Status load_v2_store(v2store::Store& v2_store);
  [[nodiscard]] replica::BackendSize size();

  // Called on the main thread whenever more has become durable.
  void on_checkpoint(std::function<void(const replica::BackendWritten&)> callback);

  // Called on the main thread once for every transaction, before its batches' callbacks.
  void on_commit(std::function<void(const replica::BackendWritten&)> callback);

  void write(replica::BackendBatch batch,
             Callback<void(const replica::BackendWritten&)> written) override;
  void drop(mvcc::RowSet rows, Callback<void(const replica::BackendWritten&)> done) override;
  void read(std::vector<RowNumber> rows, RowsRead done) override;
  void scan(const replica::HistoryPart& part, RowsRead done) override;
  void locate(Revision main, Callback<void(Result<RowNumber>)> done) override;

  [[nodiscard]] std::unique_ptr<replica::SnapshotStream> open_snapshot() override;
  void defragment() override;
  [[nodiscard]] bool is_defragmenting() const;
  // Called on the main thread with what it took, each time one was finished.
  void on_snapshot(std::function<void(std::chrono::nanoseconds)> callback);
  void on_defragmented(std::function<void(std::chrono::nanoseconds)> callback);

  // Time passed (about a second). An idle file gets its checkpoint and gives back empty pages.
  void tick();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::backend
