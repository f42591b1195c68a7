// The commands that show how a cluster is doing.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::overview {

[[nodiscard]] std::unique_ptr<Command> make_status();
[[nodiscard]] std::unique_ptr<Command> make_top();
[[nodiscard]] std::unique_ptr<Command> make_du();

}  // namespace quorate::ctl::overview
