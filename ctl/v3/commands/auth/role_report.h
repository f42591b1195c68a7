// A role's permissions, as `role get` and `user get --detail` print them.
#pragma once

#include <string>

#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

// `response` must outlive the report.
[[nodiscard]] Report role_report(const std::string& role, const pb::AuthRoleGetResponse& response);

}  // namespace quorate::ctl::v3
