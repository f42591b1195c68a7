// Computes hashes for the requests between members. Its HashKV is always the hash that a compaction
// at the revision would compute. etcd's other variant differs where only a tombstone is left.
//
// A compaction neither delays nor voids a hash or a sum. Both cover the rows that the query's
// compaction leaves, however far this member has got with deleting the others. A later compaction
// waits for them, as for any read.
//
// A history with missing rows has a hash too, and two such members could outvote an intact one. So
// a member gives out its hash only after it has verified its backend.
#pragma once

#include <list>

#include "server/replica/base/peer_port.h"
#include "server/replica/core/backend_flusher.h"
#include "server/replica/core/core.h"
#include "server/replica/storage/compaction_hashes.h"

namespace quorate::replica {

// Thread: main.
class KvHasher {
 public:
  // The arguments must outlive this hasher.
  KvHasher(const Core& core, const Ports& ports, CompactionHashes& compactions,
           BackendFlusher& flusher, std::function<void(Callback<void()>)> when_written);
  ~KvHasher();
  KvHasher(const KvHasher&) = delete;
  KvHasher& operator=(const KvHasher&) = delete;

  // HashKind::etcd reads the history, unless a compaction at this revision has left its hash.
  void find(const HashQuery& query, KvHashed done);
  // Verifies the backend, and then passes on the hash that a compaction has left.
  void find_kept(const CompactionHash& kept, KvHashed done);
  void end_turn();
  // The kind to try first.
  [[nodiscard]] HashKind quickest() const {
    return compactions_.is_backend_large() ? HashKind::sum : HashKind::etcd;
  }
  [[nodiscard]] bool is_compacting() const { return flusher_.is_compacting(); }

 private:
  class Job;

  void begin_at_own_compaction(HashKind kind, Revision at, KvHashed done);
  void begin(HashKind kind, Revision at, Revision compacted, KvHashed done);
  void verify(const KvHash& hash, KvHashed done);

  Core core_;
  BackendPort& backend_;
  TaskPort& tasks_;
  CompactionHashes& compactions_;
  BackendFlusher& flusher_;
  std::function<void(Callback<void()>)> when_written_;
  std::list<Job> jobs_;
};

}  // namespace quorate::replica
