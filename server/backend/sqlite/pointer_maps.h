// Tells from SQLite's pointer maps where the free space lies.
#pragma once

#include <cstdint>

#include "server/backend/sqlite/kept_file.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// How much of the database's last `end_bytes` is in use. Reads only the main file, so the result is
// an estimate unless a checkpoint has just completed.
[[nodiscard]] std::int64_t used_bytes_at_end(Database& database, const KeptFile& file,
                                             std::int64_t end_bytes);

}  // namespace quorate::backend
