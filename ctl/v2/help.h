// Help pages in the form of etcdctl's for version 2.
#pragma once

#include <string>

#include "ctl/v2/command.h"

namespace quorate::ctl::v2 {

// The program's help page. `flags` are the global flags, which stand before a command's name.
[[nodiscard]] std::string program_help(const std::string& program,
                                       const std::vector<Command>& commands, const Flags& flags);
// A command's help page. `path` is the command's full name: "etcdctl member add".
[[nodiscard]] std::string command_help(const std::string& path, const Command& command);

}  // namespace quorate::ctl::v2
