// Finds the keys that a file names twice.
#pragma once

#include <functional>

#include "ctl/transfer/problems.h"
#include "ctl/transfer/spool.h"

namespace quorate::ctl::transfer {

// Drops the entries that a later layer replaces, and returns their lines. A key that appears twice
// in one layer goes to `problems`. `is_replaced` names further entries to drop, and may be empty.
// Needs no memory if the keys ascend, and else 8 bytes for each key.
Result<LineList> settle_duplicates(Spool& spool,
                                   const std::function<bool(const Entry&)>& is_replaced,
                                   Problems& problems);

}  // namespace quorate::ctl::transfer
