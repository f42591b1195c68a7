// Writes and reads a WAL synchronously, for a data directory that no server uses.
#pragma once

#include "common/clock.h"
#include "common/fs/disk.h"
#include "common/result.h"
#include "server/wal/contents.h"
#include "server/wal/wal.h"

namespace quorate::wal {

// Makes the directory and a WAL in it that holds `batch`. Durable when this returns.
// Requires: the parent exists, and there is no WAL yet.
Status write_new_log(Disk& disk, const Clock& clock, const Options& options,
                     const Identity& identity, const raft::Persist& batch);

// Adds one batch to a WAL and returns when it is durable. Requires: nobody has the WAL open.
[[nodiscard]] Status append_to_closed_log(Disk& disk, const Clock& clock, const Options& options,
                                          const raft::Persist& batch);

// Does what Wal::seal() and Wal::erase_sealed() do. The backend durably holds the entries up to
// `durable`; fails if that is too little. Requires: nobody has the WAL open.
[[nodiscard]] Status erase_closed_log(Disk& disk, const Clock& clock, const Options& options,
                                      Index durable);

// Leaves the files as they are. Wal::open would cut off a torn write.
[[nodiscard]] Result<Contents> read_closed_log(const std::filesystem::path& dir);

}  // namespace quorate::wal
