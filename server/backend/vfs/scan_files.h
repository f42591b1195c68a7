// SQLite reads a page at a time. If a table is not in the system's memory, work that goes through
// all of it then waits for the disk again and again. This way to the file reads 64 KB at once.
#pragma once

namespace quorate::backend {

// The name to open a database by (sqlite3_open_v2, "zVfs"), only to read it.
[[nodiscard]] const char* scan_files();

}  // namespace quorate::backend
