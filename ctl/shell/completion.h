// Scripts that let a shell complete commands and flags. They are generated from the tree of
// commands, so they are always up to date.
#pragma once

#include <string>

#include "ctl/shell/command.h"

namespace quorate::ctl {

[[nodiscard]] std::string bash_completion(cli::Command& root);
[[nodiscard]] std::string zsh_completion(cli::Command& root);
[[nodiscard]] std::string fish_completion(cli::Command& root);
[[nodiscard]] std::string powershell_completion(cli::Command& root);

}  // namespace quorate::ctl
