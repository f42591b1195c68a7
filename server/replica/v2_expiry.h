// The end of what has a TTL in the keyspace of version 2.
#pragma once

#include "server/replica/core.h"

namespace quorate::replica {

// Thread: main.
class V2Expiry {
 public:
  explicit V2Expiry(const Core& core) : core_{core} {}

  // Only the leader's clock counts. A leader that was replaced meanwhile does no harm: what its
  // command ends had ended by its clock.
  void tick();

 private:
  Core core_;
  bool is_expiring_ = false;  // the command that ends it is on its way
};

}  // namespace quorate::replica
