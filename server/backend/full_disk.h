// What the backend's writer needs to know and to do when the disk is full.
#pragma once

#include <cstddef>
#include <cstdint>

#include "server/backend/sqlite/kept_file.h"
#include "server/backend/sqlite/sqlite.h"

namespace quorate::backend {

// The bytes that this process can still write to the file's disk. Unlimited if that is unknown.
[[nodiscard]] std::uint64_t writable_bytes(const KeptFile& file);
// False if the disk lacks the space to extend the file to this size.
[[nodiscard]] bool can_grow_to(const KeptFile& file, std::uint64_t bytes);
// Allocates the space for this size, without extending the file. True if a user's disk quota
// refuses that, which the free space does not show. Does nothing on btrfs, which does not compress
// writes into allocated space.
[[nodiscard]] bool meets_hidden_limit(const KeptFile& file, std::uint64_t bytes);

// The size of the write-ahead file, including the part that holds no commits.
[[nodiscard]] std::size_t write_ahead_file_bytes(Database& database);
// Truncates the write-ahead file after its last commit. A transaction that fails for lack of space
// leaves its pages there, and SQLite frees them only after a checkpoint, which needs space too.
// Does nothing while another process holds the write lock. Requires: no transaction is open.
void trim_write_ahead(Database& database, std::size_t page_bytes);

}  // namespace quorate::backend
