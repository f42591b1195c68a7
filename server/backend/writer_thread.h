// The thread that writes the table: batches as they come, checkpoints, and room for the file
// system.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/executor.h"
#include "common/function_ref.h"
#include "common/log/log.h"
#include "common/sys/worker_thread.h"
#include "server/backend/backend_writer.h"
#include "server/backend/start_reserve.h"
#include "server/replica/ports.h"

namespace quorate::backend {

// Thread: main, but for what is marked as the writer's side. A write that fails for good
// stops the process. One that another process or a full disk prevents is tried again until it
// succeeds: the log holds all of it, and whoever adds to the log watches how much is not yet in the
// table.
class WriterThread {
 public:
  using Written = Callback<void(const replica::BackendWritten&)>;
  using Told = std::function<void(const replica::BackendWritten&)>;
  using Took = std::function<void(std::chrono::nanoseconds)>;

  // Opens or creates the table. `home` outlives this.
  WriterThread(const Options& options, Executor& executor, Log log);
  ~WriterThread();  // writes what was asked for, then makes it durable

  // For start-up, before anything is written.
  [[nodiscard]] BackendWriter& writer() { return *writer_; }
  // Runs `work` on the thread and waits for it; throws what it throws.
  void run(FunctionRef<void(BackendWriter&)> work);
  void post(Callback<void()> work) { thread_.post(std::move(work)); }

  // What comes while a transaction is being written becomes the next one.
  void write(replica::BackendBatch batch, Written written);
  // Deletes rows in slices between batches.
  void drop(mvcc::RowSet rows, Written done);
  // The table at `path` takes the place of this one. `loaded` is called on the thread, before
  // `done`. Requires: nothing is being written or dropped. This process reads the table only
  // elsewhere.
  void take_over(std::string path, std::function<void()> loaded, Callback<void(Loaded)> done);
  // Gives all empty pages back, in slices between batches.
  void defragment();
  [[nodiscard]] bool is_defragmenting() const { return is_defragmenting_; }
  // About a second passed.
  void tick();

  // See Backend.
  void on_checkpoint(Told callback) { on_checkpoint_ = std::move(callback); }
  void on_commit(Told callback) { on_commit_ = std::move(callback); }
  void on_defragmented(Took callback) { on_defragmented_ = std::move(callback); }

 private:
  struct Waiting {
    std::vector<replica::BackendBatch> batches;
    std::vector<Written> callbacks;
  };
  struct Dropping {
    mvcc::RowSet rows;
    Written done;
  };
  struct Defragmentation {
    std::int64_t pages;  // still to be given back; new ones are left to the next time
    std::chrono::steady_clock::time_point begun;
  };

  // ---- The writer's side
  template <class Work>
  bool insist(Work&& work);  // false: closing, and it could not be done
  void wait_after(const SqliteError& error, int failures);
  void write_waiting();
  void replace(const std::string& path);
  void checkpoint(std::chrono::nanoseconds timeout = {});
  void keep_house(BackendWriter::Pace pace);
  void give_back(std::chrono::nanoseconds time_max);
  void rest();
  void warn_of_reader();
  void drop_slice(Dropping rest);
  void defragment_slice(Defragmentation rest);
  void end_defragment(const Defragmentation& ended);

  Executor& executor_;
  Log log_;
  Options options_;
  std::string path_;
  StartReserve reserve_;  // before the writer, which may need its room to open the table
  std::optional<BackendWriter> writer_;  // empty only while one takes the place of another
  bool has_given_up_ = false;            // the writer's: so while closing
  bool is_giving_back_ = false;          // the writer's
  std::size_t write_ahead_warned_ = 0;   // the writer's: bytes

  // Guards `waiting_`, which the main thread fills while the writer writes: a queue of tasks would
  // make a transaction of each batch.
  std::mutex mutex_;
  Waiting waiting_;
  std::atomic<bool> is_closing_ = false;

  Told on_checkpoint_;
  Told on_commit_;
  Took on_defragmented_;
  bool is_defragmenting_ = false;
  bool is_keeping_house_ = false;
  int idle_ticks_ = 0;
  WorkerThread thread_{"store"};  // last: ends before what it works on
};

}  // namespace quorate::backend
