// The settings of a running server, for a report.
#pragma once

#include <string>
#include <vector>

#include "server/config/config.h"

namespace quorate::config {

// "--name=value" for each setting that differs from its default, whether it has come from a flag, a
// variable or a file. Passwords are hidden as in the log.
[[nodiscard]] std::vector<std::string> changed_settings(Config config);

}  // namespace quorate::config
