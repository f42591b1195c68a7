// A copy of a data directory while its server runs.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// What the server has acknowledged before the call is in the copy, which appears whole, durable, or
// not at all. The server notices nothing of it.
Status copy_running(const Layout& from, const Layout& to);

}  // namespace quorate::datadir
