// The largest part of Replica::adopt(), done ahead and on any thread.
#pragma once

#include <map>
#include <string>

#include "server/mvcc/restored_rows.h"
#include "server/replica/apply/restored.h"
#include "server/v2/store/store.h"

namespace quorate::replica {

struct PreparedRows {
  mvcc::RestoredRows rows;
  std::map<std::string, LeaseId> leases;  // by key; of those that have one
  v2store::Store v2_store;
};

// Reads all rows and the keys of version 2, so that adopt() need not.
void prepare(Restored& restored);

}  // namespace quorate::replica
