// Logs the state of a running member, for debugging.
#pragma once

#include "common/log/log.h"
#include "server/replica/replica.h"
#include "server/wal/wal.h"

namespace quorate {

// One line of the log, with the dump() of each part.
void log_state(const replica::Replica& replica, const wal::Wal& wal, const Log& log);

}  // namespace quorate
