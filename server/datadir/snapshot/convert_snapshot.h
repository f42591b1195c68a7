// A state that came as etcd's file becomes a table.
#pragma once

#include <filesystem>
#include <string>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::datadir {

// `document`: what came with the image; see v2/store/document/document.h. `go_on` is asked now and
// then; an error of its own ends the work. The table is durable afterwards, but not yet its
// directory. Failures of the table throw SqliteError.
Status convert_snapshot(const std::filesystem::path& snapshot_data, const std::string& document,
                        const raft::SnapshotMeta& snapshot, const std::filesystem::path& backend,
                        FunctionRef<Status()> go_on);

}  // namespace quorate::datadir
