#include <ostream>

#include "server/replica/replica.h"

namespace quorate::replica {

void Replica::dump(std::ostream& out) const {
  out << "replica applied=" << applied_.value() << " to_apply=" << to_apply_.size()
      << " proposals=" << pending_.size() << " table_bytes=" << backend_size().allocated_bytes
      << '\n';
  node_.dump(out);
  machine_.store().index().dump(out);
  machine_.leases().dump(out);
  machine_.v2_store().dump(out);
  watches_.dump(out);
}

}  // namespace quorate::replica
