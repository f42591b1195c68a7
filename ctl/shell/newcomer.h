// Finds common mistakes on the command line, and gives advice.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

#include "common/cli/command.h"

namespace quorate::ctl {

// etcdctl drops the surplus arguments of some commands. This refuses them if the command writes.
// Otherwise it warns of them on a terminal.
Status check_surplus_words(const cli::Command& command, const std::vector<std::string>& args,
                           std::ostream& err);

// True if the command has no use for some of `args`.
[[nodiscard]] bool has_surplus_words(const cli::Command& command,
                                     const std::vector<std::string>& args);

// True if `word` is a command of v2, but not of v3.
[[nodiscard]] bool is_only_in_v2(const std::string& word);

// The commands below `above` that do what other programs call `word`: "snapshot save" for "backup".
[[nodiscard]] std::vector<std::string> commands_meant_by(const cli::Command& above,
                                                         const std::string& word);

// True for a command of the top level that etcdctl lacks, so that no script expects etcdctl's
// output. Requires: it has a parent.
[[nodiscard]] bool is_own_command(const cli::Command& command);

}  // namespace quorate::ctl
