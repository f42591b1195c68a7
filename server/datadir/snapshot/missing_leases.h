// Finds the keys whose newest row names a lease that no longer exists. A restore to an earlier
// revision brings such keys back, because leases have no history.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "common/id.h"

namespace quorate::datadir {

class MissingLeases {
 public:
  // Call for all leases before the first row.
  void add_lease(LeaseId lease) { existing_.insert(lease); }
  // Call in the order of the history. `lease` is 0 for a deletion and for a key without a lease.
  void add_row(std::string_view key, LeaseId lease);

  [[nodiscard]] std::set<LeaseId> leases() const;
  [[nodiscard]] const std::map<std::string, LeaseId, std::less<>>& keys() const { return keys_; }

 private:
  std::set<LeaseId> existing_;
  std::map<std::string, LeaseId, std::less<>> keys_;
};

}  // namespace quorate::datadir
