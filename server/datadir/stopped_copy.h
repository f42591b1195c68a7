// A copy of a data directory that no server uses.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// The table and the log appear together and durable, or not at all. Other files of the directory
// follow them. Requires: the caller holds a DirectoryLock on `from`.
Status copy_stopped(const Layout& from, const Layout& to);

}  // namespace quorate::datadir
