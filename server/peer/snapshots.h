// The whole state on its way to a member that lags too far behind, and from the leader to this one.
// Whoever keeps the state implements these.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/callback.h"
#include "common/result.h"
#include "server/raft/types.h"
#include "server/replica/snapshot_format.h"

namespace quorate::peer {

// Dropping it gives up. Thread: the main thread, as for everything here.
class OutgoingSnapshot {
 public:
  virtual ~OutgoingSnapshot() = default;
  // The point of the log that the image stands for: that of the moment it was made, not of the one
  // it was asked for.
  [[nodiscard]] virtual const raft::SnapshotMeta& place() const = 0;
  // What raftpb.Snapshot has as its data: for etcd, its version 2 keyspace with the members in it.
  [[nodiscard]] virtual std::string document() const = 0;
  // Of the image: see peer/handlers/snapshot_handler.h.
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;
  // The next piece; never an empty one before all was given. Requires: the one before has come.
  virtual void next(Callback<void(Result<std::string>)> done) = 0;
};

// Dropping it gives up, and nothing is left on the disk.
class IncomingSnapshot {
 public:
  virtual ~IncomingSnapshot() = default;
  // Pieces may come before the one before is done.
  virtual void write(std::string chunk, Callback<void(Status)> done) = 0;
  // All is there. Calls back once it is safe on the disk, ready to be adopted when Raft says so.
  virtual void finish(Callback<void(Status)> done) = 0;
};

class SnapshotStore {
 public:
  virtual ~SnapshotStore() = default;
  using Opened = Callback<void(Result<std::unique_ptr<OutgoingSnapshot>>)>;
  virtual void open(replica::SnapshotFormat form, Opened done) = 0;
  [[nodiscard]] virtual std::unique_ptr<IncomingSnapshot> receive(const raft::SnapshotMeta& place,
                                                                  replica::SnapshotFormat form,
                                                                  std::string document) = 0;
};

}  // namespace quorate::peer
