// Copies a WAL while a server writes it.
#pragma once

#include <filesystem>

#include "common/fs/disk.h"

namespace quorate::wal {

// The copy contains everything that was durable before the call. It ends with a whole group, and is
// durable itself. Changes nothing in `from`.
//
// The server drops old segments and reuses their files. So the caller must check that the oldest
// segment still exists afterwards; if not, the copy is invalid, whatever this function returned. A
// group that is read while it is being written may look corrupt: then try again.
//
// Requires: the parent of `to` exists, and `to` holds no WAL.
Status copy_live_log(Disk& disk, const std::filesystem::path& from,
                     const std::filesystem::path& to);

}  // namespace quorate::wal
