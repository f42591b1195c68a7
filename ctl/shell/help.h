// Help pages (description, usage, examples, commands, flags) and the manual page of all commands.
#pragma once

#include <string>
#include <utility>

#include "ctl/shell/command.h"

namespace quorate::ctl {

// The page that --help shows. Its last line points to the flags that every command takes.
[[nodiscard]] std::string help_page(cli::Command& command);
// The help page from "Usage:" on. It is also printed after a usage error.
[[nodiscard]] std::string usage(cli::Command& command);

// One line for each flag, sorted: `  -w, --write-out string   text (default "simple")`.
[[nodiscard]] std::string flag_table(std::vector<Flag> flags);

// Lines of two columns, with at least `gap` blanks between them.
using Columns = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] std::string aligned(const Columns& lines, std::size_t gap);

// The page of the whole program for man(1), in the language of man(7).
[[nodiscard]] std::string manual_page(cli::Command& root);

}  // namespace quorate::ctl
