// Returns a stopped member's unused space to the file system.
#pragma once

#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::datadir {

// The errors name the file; a directory in use is refused.
Status defragment(const Layout& place);

}  // namespace quorate::datadir
