// Replaces the backend's file with another one.
#pragma once

#include <string>

namespace quorate::backend {

// Renames `successor` to `path`, durably. After a crash the successor has either its new name or
// its old name. In the second case, the old backend is no longer usable.
//
// SQLite finds a database's -wal, -shm and -journal files by name. The old ones are removed first,
// so that SQLite never applies them to the successor (https://sqlite.org/howtocorrupt.html, section
// 1.4).
//
// Requires: the successor is durable and has no such files. Nobody has `path` open; a running
// server uses BackendFile. Failures throw SqliteError.
void replace_backend(const std::string& successor, const std::string& path);

// The steps before and after the rename.
void remove_journals(const std::string& path);
void sync_rename(const std::string& from, const std::string& to);

}  // namespace quorate::backend
