// Summarizes a snapshot file, without a server.
#pragma once

#include <string>

#include "common/result.h"
#include "ctl/offline/snapshot_facts.h"

namespace quorate::ctl::offline {

// Reads and checks the whole database; SnapshotSource::check_hash() checks the SHA-256.
// Errors: "stat F: no such file or directory", "invalid database" for another kind of file,
// "snapshot file integrity check failed. ..." for a corrupt one.
Result<SnapshotStatus> snapshot_status(const std::string& path);

}  // namespace quorate::ctl::offline
