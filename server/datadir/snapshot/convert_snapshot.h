// Converts a snapshot in etcd's format into a backend.
#pragma once

#include <filesystem>
#include <string>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::datadir {

// `document` is the v2 store that came with the snapshot; see server/v2store/document/document.h.
// `go_on` is called periodically, and an error from it stops the work. Afterwards the backend's
// file is durable, but its directory entry is not. Backend failures throw SqliteError.
Status convert_snapshot(const std::filesystem::path& etcd_file, const std::string& document,
                        const raft::SnapshotMeta& snapshot, const std::filesystem::path& backend,
                        FunctionRef<Status()> go_on);

}  // namespace quorate::datadir
