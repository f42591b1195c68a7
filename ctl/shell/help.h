// Help pages (description, usage, examples, commands, flags) and the manual page of all commands.
#pragma once

#include <string>

#include "ctl/shell/command.h"

namespace quorate::ctl {

// The page that --help shows. Its last line points to the flags that every command takes.
[[nodiscard]] std::string help_page(Command& command);
// The help page from "Usage:" on. It is also printed after a usage error.
[[nodiscard]] std::string usage(Command& command);

// The page of the whole program for man(1), in the language of man(7).
[[nodiscard]] std::string manual_page(Command& root);

}  // namespace quorate::ctl
