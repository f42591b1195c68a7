// Commands that copy keys between a cluster and a file of text.
#pragma once

#include <memory>

#include "ctl/shell/command.h"

namespace quorate::ctl::transfer {

[[nodiscard]] std::unique_ptr<Command> make_export();
[[nodiscard]] std::unique_ptr<Command> make_import();

}  // namespace quorate::ctl::transfer
