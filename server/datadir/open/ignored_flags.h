// The --initial-* flags apply only to an empty data directory. Later they may contradict its data.
#pragma once

#include "common/log/log.h"
#include "server/datadir/open/data_dir.h"
#include "server/datadir/roster.h"

namespace quorate::datadir {

// Logs a warning for each flag that describes a different cluster than the data does. `roster` is
// the roster at the end of the WAL.
void warn_of_ignored_flags(const Settings& settings, const DataDir& data, const Roster& roster,
                           const Log& log);

}  // namespace quorate::datadir
