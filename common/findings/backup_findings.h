// The part of the diagnosis about backups that have failed or are late. Pure.
#pragma once

#include <vector>

#include "common/findings/diagnosis.h"

namespace quorate::findings {

void add_backup_findings(const ClusterState& state, std::vector<Finding>& findings);

}  // namespace quorate::findings
