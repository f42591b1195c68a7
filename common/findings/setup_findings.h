// The part of the diagnosis about the members' setup: releases, settings, backups, audit logs and
// certificates. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "common/findings/diagnosis.h"

namespace quorate::findings {

void add_setup_findings(const ClusterState& state, std::vector<Finding>& findings);
// For the certificates that expire within `days`.
void add_certificate_findings(const ClusterState& state, std::int64_t days,
                              std::vector<Finding>& findings);

}  // namespace quorate::findings
