// Commands that look at keys and their history, and put old values back.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::browse {

[[nodiscard]] std::unique_ptr<Command> make_ls();
[[nodiscard]] std::unique_ptr<Command> make_key_tree();  // `tree`
[[nodiscard]] std::unique_ptr<Command> make_edit();
[[nodiscard]] std::unique_ptr<Command> make_history();
[[nodiscard]] std::unique_ptr<Command> make_log();
[[nodiscard]] std::unique_ptr<Command> make_diff();
[[nodiscard]] std::unique_ptr<Command> make_undo();

}  // namespace quorate::ctl::browse
