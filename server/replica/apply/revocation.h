// Deletes the keys of a lease in slices, in ascending order as etcd does.
#pragma once

#include <string>

#include "server/lease/lease_table.h"
#include "server/mvcc/slices/effort.h"
#include "server/mvcc/store.h"

namespace quorate::replica {

// Stages the tombstones; the owner publishes them. Nothing else may change the lease's keys
// meanwhile. Thread: main.
class Revocation {
 public:
  explicit Revocation(LeaseId lease) : lease_{lease} {}

  // True when it is done.
  [[nodiscard]] bool advance(const lease::LeaseTable& leases, mvcc::Store& store,
                             mvcc::Effort& effort);

 private:
  LeaseId lease_;
  std::string from_;  // the keys before this one are deleted
};

}  // namespace quorate::replica
