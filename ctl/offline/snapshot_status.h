// What is in a snapshot file, without a server.
#pragma once

#include <string>

#include "common/result.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::offline {

using v3::SnapshotStatus;

// Reads and checks all of it; SnapshotSource::check_hash() checks the SHA-256 at its end.
// Errors: "stat F: no such file or directory", "invalid database" when it is
// something else, "snapshot file integrity check failed. ..." when it is damaged.
Result<SnapshotStatus> snapshot_status(const std::string& path);

}  // namespace quorate::ctl::offline
