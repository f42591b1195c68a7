// Help pages (description, usage, examples, commands, flags) and the manual page of all commands.
#pragma once

#include <string>
#include <utility>

#include "common/cli/man_page.h"
#include "ctl/shell/command.h"

namespace quorate::ctl {

// The page that --help shows. Only the first paragraph of the description precedes the usage;
// the others follow the flags. The last line points to the flags that every command takes.
[[nodiscard]] std::string help_page(cli::Command& command);
// The help page from "Usage:" on. It is also printed after a usage error.
[[nodiscard]] std::string usage(cli::Command& command);

// One line for each flag, sorted: `  -w, --write-out string   text (default "simple")`.
[[nodiscard]] std::string flag_table(std::vector<Flag> flags);

// Lines of two columns, with at least `gap` blanks between them.
using Columns = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] std::string aligned(const Columns& lines, std::size_t gap);

// Adds the global flags to the page's current section, and then all commands. `program` has the
// words that precede a command's name, such as "quoratectl --v2".
void add_to_manual(ManPage& page, const cli::Command& root, const std::string& program);

}  // namespace quorate::ctl
