#include "server/datadir/snapshot/missing_leases.h"

namespace quorate::datadir {

void MissingLeases::add_row(std::string_view key, LeaseId lease) {
  if (lease != LeaseId{} && !existing_.contains(lease)) {
    keys_.insert_or_assign(std::string{key}, lease);
  } else if (const auto found = keys_.find(key); found != keys_.end()) {
    keys_.erase(found);
  }
}

std::set<LeaseId> MissingLeases::leases() const {
  std::set<LeaseId> leases;
  for (const auto& [key, lease] : keys_) leases.insert(lease);
  return leases;
}

}  // namespace quorate::datadir
