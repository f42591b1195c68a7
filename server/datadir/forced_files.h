// What --force-new-cluster does to the files of a data directory, besides appending to the log.
#pragma once

#include <filesystem>
#include <optional>

#include "common/clock.h"
#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/raft/node.h"
#include "server/wal/wal.h"

namespace quorate::datadir {

// A file that says that the last start was forced, and at which entry the log ended then. With it
// a start can tell that the flag was left on.
[[nodiscard]] std::filesystem::path forced_mark(const Layout& place);
[[nodiscard]] std::optional<Index> read_forced_mark(const Layout& place);
[[nodiscard]] Status write_forced_mark(wal::Disk& disk, const Layout& place, Index last);

// The record that makes the log begin behind the newest whole snapshot that was received. Nothing
// if there is no snapshot with entries that the log lacks. Throws backend::SqliteError.
[[nodiscard]] std::optional<raft::Persist> record_of_received(const Layout& place,
                                                              const raft::Restored& raft);

// Replaces the log with one that has the same entries and belongs to `identity`. A crash leaves the
// old log or the new one. Requires: nobody has the log open, and its directory holds nothing else.
[[nodiscard]] Status change_identity(wal::Disk& disk, const Clock& clock, wal::Options options,
                                     const wal::Identity& identity, const raft::Restored& raft);

}  // namespace quorate::datadir
