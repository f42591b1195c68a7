// The periodic corruption check. Members with the same log must have the same history. The leader
// compares the members' hashes with its own, and raises a CORRUPT alarm if they differ.
//
// As in etcd, the check uses the hashes that each member computes before it compacts. A large
// backend has no such hash, and a member skips compactions if they follow each other closely. Then
// the members compare their sums. If those differ, or with --corrupt-check-time, the check compares
// the whole history, which every member must then read.
#pragma once

#include <cstdint>
#include <optional>

#include "server/replica/base/peer_port.h"
#include "server/replica/core/core.h"
#include "server/replica/corrupt/hash_tally.h"
#include "server/replica/corrupt/kv_hasher.h"
#include "server/replica/storage/compaction_hashes.h"

namespace quorate::replica {

// Thread: main.
class CorruptionChecker {
 public:
  // The arguments must outlive this checker.
  CorruptionChecker(const Core& core, CompactionHashes& hashes, KvHasher& hasher, PeerPort& peers)
      : core_{core}, hashes_{hashes}, hasher_{hasher}, peers_{peers} {}

  void tick();

 private:
  struct Round {
    RequestId id;
    HashKind kind;
    std::uint64_t deadline_tick = 0;
    std::size_t responses_pending = 0;
    std::optional<KvHash> own{};
    HashTally tally{};
  };

  void check_whole_history(HashKind kind);
  // Asks the other members. Returns the callback for the leader's own hash.
  [[nodiscard]] KvHashed begin(const HashQuery& query);
  void responded(RequestId round, MemberId from, const Result<KvHash>& hash);
  void finish();
  void raise_alarm(MemberId member);

  Core core_;
  CompactionHashes& hashes_;
  KvHasher& hasher_;
  PeerPort& peers_;
  std::optional<Round> round_;
  std::uint64_t next_tick_ = 0;
  std::uint64_t next_whole_tick_ = 0;
  Revision compared_;    // the revision of the last finished round
  Revision summed_{-1};  // the last compaction after which the check has produced a result
  std::size_t differing_sums_ = 0;  // how many members must send a hash to explain the last sums
  bool was_incomplete_ = false;     // the last round had no comparable hash of some member
  int postponed_ = 0;               // periods since the last sums were due
};

}  // namespace quorate::replica
