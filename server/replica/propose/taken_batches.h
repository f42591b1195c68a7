// The batches of pinned proposals that this leader has appended. A follower sends a batch again if
// it may have been lost, and the leader must take only one of the copies.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "common/id.h"

namespace quorate::replica {

struct Pin;

// Thread: main.
class TakenBatches {
 public:
  // False if the batch was taken before, or its sender has given it up. Requires: terms ascend.
  [[nodiscard]] bool take(MemberId from, const Pin& pin);
  // Undoes take(), because Raft has dropped the batch.
  void give_back(MemberId from, const Pin& pin);

 private:
  struct Sender {
    std::uint64_t oldest = 0;
    std::set<std::uint64_t> taken;  // from `oldest` on
  };

  Term term_;
  std::map<std::pair<MemberId, std::uint64_t>, Sender> senders_;  // by member and process
};

}  // namespace quorate::replica
