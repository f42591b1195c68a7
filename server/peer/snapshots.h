// The interfaces for sending a snapshot to a member that lags too far behind, and for receiving one
// from the leader. server/wiring/snapshots.h implements them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/callback.h"
#include "common/result.h"
#include "server/backend_port/snapshot_format.h"
#include "server/raft/types.h"

namespace quorate::peer {

// The Content-Type of each format.
inline constexpr const char* kEtcdType = "application/octet-stream";
inline constexpr const char* kSqliteType = "application/vnd.sqlite3";

// The HTTP status of a member that has found a snapshot corrupt.
inline constexpr int kCorruptSnapshotStatus = 422;

// Destroying it cancels the transfer. Thread: main, as for everything here.
class OutgoingSnapshot {
 public:
  virtual ~OutgoingSnapshot() = default;
  // The snapshot's position in the log. It is from the moment when the snapshot was made, which may
  // be later than Raft's request.
  [[nodiscard]] virtual const raft::SnapshotMeta& meta() const = 0;
  // The data of raftpb.Snapshot: for etcd, its v2 store, which includes the members.
  [[nodiscard]] virtual std::string document() const = 0;
  // The size of the database file: see peer/handlers/snapshot_handler.h.
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;
  // Reads the next chunk, which is never empty before the end. Requires: the previous call has
  // called back. It may call back at once.
  virtual void next(Callback<void(Result<std::string>)> done) = 0;
  // The receiver has found the snapshot corrupt.
  virtual void rejected(const Error& /*error*/) {}
};

// Destroying it cancels the transfer and leaves nothing on the disk.
class IncomingSnapshot {
 public:
  virtual ~IncomingSnapshot() = default;
  // May be called again before the previous write is done.
  virtual void write(std::string chunk, Callback<void(Status)> done) = 0;
  // Call after the last chunk. Calls back once the snapshot is durable and Raft may restore it.
  virtual void finish(Callback<void(Status)> done) = 0;
};

class SnapshotStore {
 public:
  virtual ~SnapshotStore() = default;
  using Opened = Callback<void(Result<std::unique_ptr<OutgoingSnapshot>>)>;
  virtual void open(replica::SnapshotFormat format, Opened done) = 0;
  [[nodiscard]] virtual std::unique_ptr<IncomingSnapshot> receive(const raft::SnapshotMeta& meta,
                                                                  replica::SnapshotFormat format,
                                                                  std::string document) = 0;
};

}  // namespace quorate::peer
