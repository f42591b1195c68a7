// Returns a stopped member's unused space to the file system.
#pragma once

#include "common/log/log.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// Refuses a directory that is in use. Errors name the file. `log` names what prevents a repack.
Status defragment(const Layout& place, const Log& log = {});

}  // namespace quorate::datadir
