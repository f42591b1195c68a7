// The commands that every program has: completion, help, options and version.
#pragma once

#include <memory>
#include <string>

#include "ctl/shell/command.h"

namespace quorate::ctl {

[[nodiscard]] std::unique_ptr<Command> make_completion();
[[nodiscard]] std::unique_ptr<Command> make_help();
[[nodiscard]] std::unique_ptr<Command> make_options();
// Prints `text`.
[[nodiscard]] std::unique_ptr<Command> make_version(std::string text);

}  // namespace quorate::ctl
