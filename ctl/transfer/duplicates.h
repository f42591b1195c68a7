// Finds a key that a file names twice.
#pragma once

#include "ctl/transfer/spool.h"

namespace quorate::ctl::transfer {

// The error names both lines. Needs no memory if the keys ascend, and else 8 bytes for each key.
Status check_no_duplicates(const Spool& spool);

}  // namespace quorate::ctl::transfer
