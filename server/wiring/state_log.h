// Logs the state of a running member, for debugging.
#pragma once

#include "common/log/log.h"
#include "server/net/account.h"
#include "server/replica/replica.h"
#include "server/wal/wal.h"

namespace quorate {

// One line of the log, with the dump() of each part. `clients` may be null.
void log_state(const replica::Replica& replica, const wal::Wal& wal, const net::Account* clients,
               const Log& log);

}  // namespace quorate
