// Makes ids that no other member makes. They pair entries and read index rounds with their callers.
#pragma once

#include "common/id.h"

namespace quorate::replica {

// | 16 bits of the member's id, as in etcd | 48 bits: a counter that begins at a random number |
// The counter does not begin at the start time: two members may share the 16 bits, and a clock may
// be set back between two starts, so such counters could collide. Thread: main.
class RequestIds {
 public:
  RequestIds(MemberId member, std::uint64_t random);

  [[nodiscard]] RequestId next() { return RequestId{++last_}; }

 private:
  std::uint64_t last_;
};

}  // namespace quorate::replica
