// Copies a data directory that no server uses.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// The backend and the WAL appear together and durable, or not at all. The directory's other files
// are copied afterwards. Requires: the caller holds a DirectoryLock on `from`.
Status copy_stopped(const Layout& from, const Layout& to);

}  // namespace quorate::datadir
