// Keeps a member's table.db-wal and table.db-shm from getting lost (common/fs/lasting_file.h).
#pragma once

#include <string>
#include <sys/types.h>

struct sqlite3;
struct sqlite3_io_methods;

namespace quorate::backend {

// Call before a connection closes. The last one deletes both files, but not on an exhausted disk.
void keep_side_files_if_exhausted(sqlite3* connection, const std::string& path);

// ftruncate(2) for SQLite. On an exhausted disk, table.db-shm keeps its blocks.
int truncate_keeping_index(int descriptor, off_t bytes);

// Call for each file that SQLite has opened. A running server's table.db-wal is never empty: if a
// cleaner deleted it, commits would go to a file without a name. SQLite ignores a file that is
// shorter than its header.
void keep_write_ahead_nonempty(const char* path, sqlite3_io_methods& methods);

}  // namespace quorate::backend
