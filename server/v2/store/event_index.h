// What numbers the events of a keyspace: each successful write and each expiry counts one. Clients
// see it as X-Etcd-Index, createdIndex and modifiedIndex; it has nothing to do with the Raft log's.
#pragma once

#include "common/id.h"

namespace quorate::v2store {

using EventIndex = Id<struct EventIndexTag>;  // 0 = no event yet

}  // namespace quorate::v2store
