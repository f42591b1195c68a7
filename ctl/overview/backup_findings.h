// The part of the diagnosis about backups that have failed or are late. Pure.
#pragma once

#include <vector>

#include "ctl/overview/diagnosis.h"

namespace quorate::ctl::overview {

void add_backup_findings(const ClusterState& state, std::vector<Finding>& findings);

}  // namespace quorate::ctl::overview
