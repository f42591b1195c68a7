// A state that came as another member's table file.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::datadir {

// The file has what backend/snapshot/sqlite_snapshot.h draws, behind room for the table's head;
// `sum` is that of all that came. Afterwards it is a table, checked and durable, but not yet its
// directory. Once `is_cancelled`, by any thread, this soon fails. Failures of the table throw
// SqliteError.
Status finish_backend(const std::filesystem::path& backend, std::uint32_t hash,
                      const raft::SnapshotMeta& snapshot, const std::atomic<bool>& is_cancelled);

}  // namespace quorate::datadir
