// The whole state on its way to another member, in a form that this one takes.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "common/callback.h"
#include "common/sys/worker_thread.h"
#include "server/backend/snapshot/chunk_outlet.h"
#include "server/backend/snapshot/snapshot_meta.h"
#include "server/replica/snapshot_format.h"

namespace quorate::backend {

// Thread: the main thread; the work is done on a thread of its own.
class SnapshotSource {
 public:
  SnapshotSource(std::string backend_path, replica::SnapshotFormat form, Executor& executor);
  ~SnapshotSource() { stop(); }
  SnapshotSource(const SnapshotSource&) = delete;
  SnapshotSource& operator=(const SnapshotSource&) = delete;

  // First of all. What follows stands for the moment at which it begins.
  void begin(Callback<void(Status)> begun);
  // Tells the thread to end, and does not wait for it. Any thread may then destroy this object.
  void cancel();
  // Nobody looks at the table afterwards, and nothing comes any more.
  void stop();

  // ---- Once begun

  [[nodiscard]] const SnapshotMeta& place() const { return place_; }
  // The keyspace of version 2, for which etcd's file has no place. The table's own file has it.
  [[nodiscard]] const std::string& document() const { return document_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }  // of the image
  // The next piece of the image. Requires: the one before has come.
  void next(Callback<void(Result<std::string>)> done);

 private:
  class Snapshot;
  class EtcdFile;
  class Backend;

  // ---- The thread's side
  void run(Callback<void(Status)> begun);
  [[nodiscard]] Status open(std::unique_ptr<Snapshot>& snapshot);
  [[nodiscard]] Status give(Snapshot& snapshot);

  std::string backend_path_;
  replica::SnapshotFormat form_;
  Executor& executor_;
  std::atomic<bool> is_cancelled_ = false;
  SnapshotMeta place_;
  std::string document_;
  std::uint64_t bytes_ = 0;
  ChunkOutlet outlet_;
  bool is_stopped_ = false;              // home's
  WorkerThread thread_{"snapshot-out"};  // last: ends before what it works on
};

}  // namespace quorate::backend
