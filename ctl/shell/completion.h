// Scripts that let a shell complete commands and flags. They are generated from the tree of
// commands, so they are always up to date. Those for bash, zsh and fish also get keys and members
// from the program.
#pragma once

#include <string>

#include "ctl/shell/command.h"

namespace quorate::ctl {

// The hidden command that prints keys and members: see ctl/completion/candidates.h.
inline constexpr const char* kCompleteCommand = "__complete";

[[nodiscard]] std::string bash_completion(cli::Command& root);
[[nodiscard]] std::string zsh_completion(cli::Command& root);
[[nodiscard]] std::string fish_completion(cli::Command& root);
[[nodiscard]] std::string powershell_completion(cli::Command& root);

}  // namespace quorate::ctl
