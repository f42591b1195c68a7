// Advice for a person at a terminal. Scripts never see it.
#pragma once

#include <unistd.h>

#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {

// True if both the output and the errors go to a terminal. Hints go to standard error.
[[nodiscard]] inline bool wants_hints() {
  return is_terminal(STDOUT_FILENO) && is_terminal(STDERR_FILENO);
}

}  // namespace quorate::ctl
