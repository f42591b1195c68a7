// Returns a stopped member's unused space to the file system.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// Refuses a directory that is in use. Errors name the file.
Status defragment(const Layout& place);

}  // namespace quorate::datadir
