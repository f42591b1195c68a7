// HashKV, for the members that ask each other for it. Always the one that a compaction at the
// revision makes: where nothing but a deletion is left, etcd's other one differs.
#pragma once

#include <list>

#include "server/replica/corrupt/compaction_hashes.h"
#include "server/replica/peer_port.h"

namespace quorate::replica {

// Thread: main.
class KvHasher {
 public:
  // All of them outlive it. `make_read` reads the history from its beginning.
  KvHasher(const mvcc::Store& store, CompactionHashes& compactions,
           CompactionHashes::MakeRead make_read);
  ~KvHasher();
  KvHasher(const KvHasher&) = delete;
  KvHasher& operator=(const KvHasher&) = delete;

  // Reads the history for it, unless the sum was kept when this revision was compacted.
  void find(Revision at, KvHashed done);

 private:
  class Reading;

  void read(Revision at, KvHashed done);

  const mvcc::Store& store_;
  CompactionHashes& compactions_;
  CompactionHashes::MakeRead make_read_;
  std::list<Reading> readings_;
};

}  // namespace quorate::replica
