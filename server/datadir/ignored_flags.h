// The --initial-* flags count only while a data directory is empty. Later they can contradict it.
#pragma once

#include "common/log/log.h"
#include "server/datadir/data_dir.h"
#include "server/datadir/roster.h"

namespace quorate::datadir {

// Logs a warning for each flag that describes another cluster than the data does. `roster` is that
// at the end of the log.
void warn_of_ignored_flags(const Settings& settings, const DataDir& data, const Roster& roster,
                           const Log& log);

}  // namespace quorate::datadir
