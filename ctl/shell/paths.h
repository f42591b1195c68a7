// The paths on a command line, read as the server reads its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ctl/shell/command.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl {

// True for --data-dir, --cacert, --key-file and their like.
[[nodiscard]] bool takes_path(std::string_view flag_name);

// Applies meant_path() of common/text/typed_path.h. Warns of syntax that no shell has expanded.
[[nodiscard]] std::string settle_path(const std::string& typed, const Invocation& invocation);

// Applies settle_path() to the path flags that were given and to a path argument. Fails if
// a path flag has taken the next flag as its value.
Outcome<> settle_paths(Command& command, std::vector<std::string>& args,
                       const Invocation& invocation);

}  // namespace quorate::ctl
