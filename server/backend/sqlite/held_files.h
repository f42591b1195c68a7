// Makes SQLite reach its files through the held directories (common/fs/held_directory.h).
#pragma once

struct sqlite3_vfs;

namespace quorate::backend {

// Replaces the system calls with which SQLite's default VFS looks up a path. False if this SQLite
// does not allow that. Requires: no connection is open.
[[nodiscard]] bool use_held_directories();

// An xFullPathname that leaves a held path as it is. SQLite's own would resolve it, by its name.
int full_pathname(sqlite3_vfs* files, const char* path, int size, char* into);

}  // namespace quorate::backend
