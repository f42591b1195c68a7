// Turns a received snapshot in SQLite's format into a usable backend.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>

#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::datadir {

// The file holds kBackendHeadBytes of free space, followed by the stream that
// backend/snapshot/sqlite_snapshot.h describes. `hash` is the CRC-32C of the whole stream.
// Afterwards the file is a checked and durable backend, but its directory entry is not durable yet.
// Fails soon after any thread sets `is_cancelled`. Backend failures throw SqliteError.
Status finish_backend(const std::filesystem::path& backend, std::uint32_t hash,
                      const raft::SnapshotMeta& snapshot, const std::atomic<bool>& is_cancelled);

}  // namespace quorate::datadir
