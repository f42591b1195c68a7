// Members that hold the same log hold the same history. The leader compares theirs with its own,
// and raises an alarm when they differ: something is broken that no copy will mend.
//
// As in etcd's check, what is compared are the checksums that each member makes before it compacts:
// they cost nothing more. Who asks for it with --corrupt-check-time gets the whole history compared
// as well, which every member then reads.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "server/replica/core.h"
#include "server/replica/corrupt/compaction_hashes.h"
#include "server/replica/corrupt/kv_hasher.h"
#include "server/replica/peer_port.h"

namespace quorate::replica {

// Thread: main.
class CorruptionChecker {
 public:
  // All of them outlive it.
  CorruptionChecker(const Core& core, const CompactionHashes& hashes, KvHasher& hasher,
                    PeerPort& peers)
      : core_{core}, hashes_{hashes}, hasher_{hasher}, peers_{peers} {}

  void tick();

 private:
  struct Round {
    RequestId id;
    CompactionHash own;
    std::uint64_t deadline_tick = 0;
    std::size_t awaiting_response = 0;
    std::map<std::uint32_t, std::vector<MemberId>> holders;  // by their checksums
  };

  void compare_everything();
  void begin(const CompactionHash& own, std::uint64_t deadline_tick);
  void responded(RequestId round, MemberId from, const Result<KvHash>& theirs);
  void finish();
  void raise_alarm(MemberId member);

  Core core_;
  const CompactionHashes& hashes_;
  KvHasher& hasher_;
  PeerPort& peers_;
  std::optional<Round> round_;
  std::uint64_t next_tick_ = 0;
  std::uint64_t next_whole_tick_ = 0;
  Revision compared_;  // the newest that others were asked for
};

}  // namespace quorate::replica
