// Suggests flags for one that a command does not have.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/cli/command.h"

namespace quorate::cli {

// A line such as "Did you mean --from-time or --to-time?\n". Empty if no flag is similar to `name`.
[[nodiscard]] std::string suggest_flags(std::string_view name, const std::vector<Flag>& flags);

}  // namespace quorate::cli
