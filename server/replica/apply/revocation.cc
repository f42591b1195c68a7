#include "server/replica/apply/revocation.h"

namespace quorate::replica {

bool Revocation::advance(const lease::LeaseTable& leases, mvcc::Store& store,
                         mvcc::Effort& effort) {
  while (const auto key = leases.first_key(lease_, from_)) {
    if (effort.is_spent()) return false;
    from_ = *key;  // a copy, because the removal detaches the key
    store.stage_removal(from_);
    effort.spend(mvcc::Effort::kChange + mvcc::Effort::kRow, from_.size());
    from_ += '\0';
  }
  return true;
}

}  // namespace quorate::replica
