// The thread that writes the backend. It commits batches, runs checkpoints, returns free pages to
// the file system, and checks the rows.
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
#include "server/backend_port/backend_port.h"

namespace quorate::backend {

// Thread: main, except for the members marked as the writer's side.
//
// A permanent write failure stops the process. A write that fails because of another process's lock
// or a full disk is retried until it succeeds. Nothing is lost meanwhile: the log holds all the
// data, and the replica watches how far the backend is behind the log.
class WriterThread {
 public:
  using Written = Callback<void(const replica::BackendWritten&)>;
  using Told = std::function<void(const replica::BackendWritten&)>;
  using Took = std::function<void(std::chrono::nanoseconds)>;

  // Opens or creates the backend. `mapped` and `executor` must outlive this object.
  WriterThread(const Options& options, MappedRows& mapped, Executor& executor, Log log);
  ~WriterThread();  // finishes pending writes, then makes them durable

  // For start-up, before anything is written.
  [[nodiscard]] BackendWriter& writer() { return *writer_; }
  // Runs `work` on the thread and waits for it. Rethrows its exceptions.
  void run(FunctionRef<void(BackendWriter&)> work);
  void post(Callback<void()> work);  // `work` runs after all earlier batches are written

  // Batches that arrive during a transaction are committed together. A batch that may wait is
  // committed with the next tick at the latest.
  void write(replica::BackendBatch batch, Written written);
  // Deletes rows in slices between batches.
  void drop(mvcc::RowSet rows, Written done);
  // Replaces the backend with the file at `path`. `loaded` is called on the writer thread, before
  // `done`. Requires: no write or drop is under way. The caller closes its own read connections
  // first; if any connection remains, the file is copied instead of renamed.
  void take_over(std::string path, std::function<void()> loaded, Callback<void(Loaded)> done);
  // See MaintenancePort.
  void defragment(Callback<void(Status)> done);
  [[nodiscard]] bool is_defragmenting() const { return !defragment_callers_.empty(); }
  // Call about once a second.
  void tick();

  // See Backend.
  void on_checkpoint(Told callback) { on_checkpoint_ = std::move(callback); }
  void on_commit(Took callback) { on_commit_ = std::move(callback); }
  void on_defragmented(Took callback) { on_defragmented_ = std::move(callback); }
  using Damaged = std::function<void(const Corruption&)>;
  void on_damage(Damaged callback);  // a finding of the background check is unconfirmed

 private:
  struct Waiting {
    std::vector<replica::BackendBatch> batches;
    std::vector<Written> callbacks;
    bool is_posted = false;  // write_waiting() will take them
  };
  struct Dropping {
    mvcc::RowSet rows;
    Written done;
  };
  struct Defragmentation {
    std::int64_t pages;  // left to return; pages freed later wait for the next time
    std::chrono::steady_clock::time_point begun;
  };

  void commit_waiting();
  void begin_defragment();
  void defragmented(std::chrono::nanoseconds took);

  // ---- The writer's side
  template <class Work>
  bool insist(Work&& work);  // retries; false if it gave up
  template <class Work>
  bool insist_on_space(Work&& work);  // the same, and makes space if the disk is full
  void give_up(const SqliteError& error);
  void wait_after(const SqliteError& error, int failures);
  void write_waiting();
  [[nodiscard]] bool write_together(Waiting part);
  void replace(const std::string& path);
  void checkpoint(std::chrono::nanoseconds timeout = {});
  void keep_house(BackendWriter::Pace pace);
  void give_back(std::chrono::nanoseconds time_max);
  void check_rows(BackendWriter::Pace pace);
  void check_slices(std::chrono::nanoseconds time_max);
  void finish_checkpoint();
  void rest();
  void warn_of_reader();
  void drop_slice(Dropping rest);
  void defragment_slice(Defragmentation rest);
  void end_defragment(const Defragmentation& ended);

  MappedRows& mapped_;
  Executor& executor_;
  Log log_;
  Options options_;
  std::string path_;
  StartReserve reserve_;  // before the writer, which may need the space to open the backend
  std::optional<BackendWriter> writer_;  // empty only while the file is replaced
  bool has_given_up_ = false;            // the writer's side; while closing, or after damage
  bool is_giving_back_ = false;          // the writer's side
  unsigned unfinished_ticks_ = 0;        // the writer's side
  // The writer's side: the durations of the transactions since the last checkpoint, and the ticks
  // since the first of them.
  std::vector<std::chrono::nanoseconds> unsynced_commits_;
  int unsynced_ticks_ = 0;
  bool has_new_commit_ = false;  // the writer's side; since the last tick
  Damaged on_damage_;            // the writer's side
  // The writer's side: when the check of the rows goes on, and the checksums that it has added.
  std::chrono::steady_clock::time_point check_due_;
  std::size_t filled_rows_ = 0;
  std::size_t write_ahead_warned_ = 0;  // the writer's side; the size at the last warning

  // Guards `waiting_`, which the main thread fills while the writer writes. With a queue of tasks
  // instead, each batch would become its own transaction.
  std::mutex mutex_;
  Waiting waiting_;
  std::atomic<bool> is_closing_ = false;

  Told on_checkpoint_;
  Took on_commit_;
  Took on_defragmented_;
  // The callers that wait. The running defragmentation began for the first `served_callers_`.
  std::vector<Callback<void(Status)>> defragment_callers_;
  std::size_t served_callers_ = 0;
  bool is_keeping_house_ = false;
  int idle_ticks_ = 0;
  // After a pause, this many commits do not wait. A tick without a waiting batch restores one.
  static constexpr int kPromptCommitsMax = 20;
  int prompt_commits_ = kPromptCommitsMax;
  std::optional<std::size_t> deferred_bytes_;  // of the batches that wait for the next tick
  WorkerThread thread_{"store"};               // last: stops before the other members are destroyed
};

}  // namespace quorate::backend
