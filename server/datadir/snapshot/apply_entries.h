// Applies entries of a log to a table, without a server.
#pragma once

#include <filesystem>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/datadir/layout.h"
#include "server/raft/node.h"

namespace quorate::datadir {

// Applies all entries of `log` that the table at `table` lacks. `origin` names the files in errors.
// An error of `go_on` ends the work. Failures of the table throw SqliteError.
//
// Requires: nobody else uses the table. It is not durable afterwards.
Status apply_entries(const std::filesystem::path& backend, raft::Restored log, const Layout& origin,
                     FunctionRef<Status()> go_on);

}  // namespace quorate::datadir
