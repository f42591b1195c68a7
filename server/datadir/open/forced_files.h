// What --force-new-cluster does to the files of a data directory, besides appending to the WAL.
#pragma once

#include <filesystem>
#include <optional>

#include "common/clock.h"
#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/raft/node.h"
#include "server/wal/wal.h"

namespace quorate::datadir {

// This file records that the last start was forced, and the WAL's last index at that time. The next
// start uses it to notice that the flag was left on. A read error throws std::runtime_error.
[[nodiscard]] std::filesystem::path forced_mark(const Layout& place);
[[nodiscard]] std::optional<Index> read_forced_mark(Disk& disk, const Layout& place);
[[nodiscard]] Status write_forced_mark(Disk& disk, const Layout& place, Index last);

// Returns the record that makes the WAL start after the newest completely received snapshot.
// Nothing if no such snapshot has entries that the WAL lacks. Throws backend::SqliteError.
[[nodiscard]] std::optional<raft::Persist> record_of_received(Disk& disk, const Layout& place,
                                                              const raft::Restored& raft);

// Replaces the WAL with one that has the same entries and belongs to `identity`. A crash leaves the
// old WAL or the new one. Requires: nobody has the WAL open, and its directory holds nothing else.
[[nodiscard]] Status change_identity(Disk& disk, const Clock& clock, wal::Options options,
                                     const wal::Identity& identity, const raft::Restored& raft);

}  // namespace quorate::datadir
