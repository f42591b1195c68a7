// What the store needs to know of leases. lease/ implements it.
#pragma once

#include <string_view>

#include "common/id.h"

namespace quorate::mvcc {

class LeaseLookup {
 public:
  virtual ~LeaseLookup() = default;
  [[nodiscard]] virtual bool exists(LeaseId lease) const = 0;
  // The key now belongs to this lease and to no other. Requires: exists(lease).
  virtual void attach(LeaseId lease, std::string_view key) = 0;
  // The key belongs to no lease any more; nothing happens if it did not.
  virtual void detach(std::string_view key) = 0;
  [[nodiscard]] virtual LeaseId lease_of(std::string_view key) const = 0;  // 0 = none
};

}  // namespace quorate::mvcc
