// Ids that no other member gives out: paired with entries, read rounds, leases.
#pragma once

#include "common/id.h"

namespace quorate::replica {

// | 16 bits of the member's id, as in etcd | 48 bits: a counter that begins at a random number |
// Two members may share the 16 bits, and a member's clock may be set back between two starts.
// Counters that began at the time of the start would then meet. Thread: main.
class RequestIds {
 public:
  RequestIds(MemberId member, std::uint64_t random);

  [[nodiscard]] RequestId next() { return RequestId{++last_}; }

 private:
  std::uint64_t last_;
};

}  // namespace quorate::replica
