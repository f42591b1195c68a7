// Commands that read, write, delete, copy or move any number of keys.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::keys {

[[nodiscard]] std::unique_ptr<Command> make_get();
[[nodiscard]] std::unique_ptr<Command> make_put();
[[nodiscard]] std::unique_ptr<Command> make_del();
[[nodiscard]] std::unique_ptr<Command> make_cp();
[[nodiscard]] std::unique_ptr<Command> make_mv();

}  // namespace quorate::ctl::keys
