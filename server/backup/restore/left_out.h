// Names everything in the backups that is newer than a restore's state, or may be.
#pragma once

#include <string>
#include <vector>

#include "server/backup/restore/restore_plan.h"

namespace quorate::backup {

// A warning for later changes, for each newer history, and for each file that may be newer.
[[nodiscard]] std::vector<std::string> left_out_by(const RestorePlan& plan, const Catalog& catalog,
                                                   const Wanted& wanted);

}  // namespace quorate::backup
