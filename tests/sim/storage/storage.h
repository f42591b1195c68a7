// The contents of a simulated member's backend, and the snapshots that the member has received.
// Every call is synchronous; Backend decides when calls are made.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "server/backend_port/snapshot_format.h"
#include "tests/unit/replica/backend_contents.h"

namespace quorate::sim {

using Image = replica::testing::BackendContents;

// A snapshot in transit. Sender and receiver have the same kind of storage.
struct Snapshot {
  raft::SnapshotMeta meta;
  replica::SnapshotFormat form = replica::SnapshotFormat::sqlite;
  Image image;           // of MemoryStorage
  std::string bytes;     // of SqliteStorage
  std::string document;  // likewise
};
using SnapshotPtr = std::shared_ptr<const Snapshot>;  // shared by the sender and the receiver

class Storage {
 public:
  virtual ~Storage() = default;

  // ---- The process. `log_start`: the WAL on the disk begins after this entry.
  virtual void open(Index log_start, Term its_term) = 0;
  virtual void close() = 0;
  // Makes everything durable that was written so far.
  virtual void checkpoint() = 0;
  // Goes back to the last checkpoint. Requires: the storage is closed.
  virtual void cut_power() = 0;

  [[nodiscard]] virtual const Image& image() const = 0;  // for the checkers
  [[nodiscard]] virtual replica::Restored state() = 0;

  virtual void write(replica::BackendBatch batch) = 0;
  virtual void drop(const std::vector<RowNumber>& rows) = 0;
  [[nodiscard]] virtual std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& rows) = 0;
  [[nodiscard]] virtual std::vector<mvcc::RowPtr> scan(const replica::HistoryPart& part) = 0;
  [[nodiscard]] virtual RowNumber locate(Revision main) = 0;

  // In etcd's format, the rows get new numbers.
  [[nodiscard]] virtual SnapshotPtr make_snapshot(replica::SnapshotFormat form) = 0;
  virtual void receive(SnapshotPtr snapshot) = 0;
  // The received snapshot takes the backend's place, durably.
  [[nodiscard]] virtual replica::Restored install(const raft::SnapshotMeta& snapshot) = 0;
};

// In maps: fast.
[[nodiscard]] std::unique_ptr<Storage> make_memory_storage();
// The server's own backend in a temporary directory, with the server's own code to send, receive
// and load snapshots.
[[nodiscard]] std::unique_ptr<Storage> make_sqlite_storage();

}  // namespace quorate::sim
