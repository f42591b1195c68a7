// Copies a data directory while its server runs.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// The copy contains every write that the server acknowledged before the call. The copy appears
// complete and durable, or not at all. The server is not affected.
Status copy_running(const Layout& from, const Layout& to);

}  // namespace quorate::datadir
