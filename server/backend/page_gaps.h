// Estimates how much space a repack would free. SQLite merges a leaf page with its neighbours only
// once deletes have left less than a third of it, so used pages can be mostly gaps.
#pragma once

#include <cstddef>
#include <cstdint>

#include "server/backend/sqlite/kept_file.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// Reads a sample of at most 10 MB of each table, and works out how a copy would pack those rows. So
// space that no row can fill does not count. Corrupt or unreadable pages have no gaps.
//
// It needs no checkpoint, which a reader could hold up. `write_ahead_pages` is the number of
// committed frames in the write-ahead file.
[[nodiscard]] std::int64_t estimate_gap_bytes(Database& database, const KeptFile& file,
                                              std::size_t write_ahead_pages);

}  // namespace quorate::backend
