// An SQLite VFS (https://sqlite.org/vfs.html) that repeats a failed read, and reports one that
// keeps failing as an I/O error.
//
// SQLite's own VFS turns EIO into SQLITE_IOERR_CORRUPTFS, which a statement then reports as
// SQLITE_CORRUPT (unixRead() and sqlite3VdbeExec() in its source). A network disk that is away for
// a moment would look like a corrupt file. It also takes only ENOSPC for a full disk, and EDQUOT
// for an I/O error (unixWrite()).
#pragma once

#include <cstdint>

namespace quorate::backend {

// The name of the VFS. Null if it could not be registered.
[[nodiscard]] const char* retrying_files();

// How many reads of this thread have failed for good. `PRAGMA quick_check` reports those as
// corruption too.
[[nodiscard]] std::uint64_t failed_reads();

}  // namespace quorate::backend
