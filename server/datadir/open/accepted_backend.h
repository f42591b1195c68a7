// Makes a backend consistent whose manifest an operator has set to "accept". Otherwise the running
// server would find the same corruption again.
#pragma once

#include "common/log/log.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// Rebuilds a file with a broken structure, deletes the rows that contradict their checksums, and
// schedules a compaction past the last lost row. Each step is atomic, and the manifest stays, so
// the next start finishes the work after a crash.
//
// Requires: this process has no connection to the backend. Throws SqliteError.
void make_consistent(const Layout& place, const Log& log);

}  // namespace quorate::datadir
