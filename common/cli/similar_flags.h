// Suggests flags for one that a command does not have.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/cli/command.h"

namespace quorate::cli {

// The name, without dashes, of the flag that an error of Command::parse() calls unknown. Empty for
// any other error.
[[nodiscard]] std::string unknown_flag_in(std::string_view error);

// A line such as "Did you mean --from-time or --to-time?\n". Empty if no flag is similar to `name`.
[[nodiscard]] std::string suggest_flags(std::string_view name, const std::vector<Flag>& flags);

}  // namespace quorate::cli
