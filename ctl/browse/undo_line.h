// The `undo` command that `del` and `undo` itself print for a person to run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ctl/shell/command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::browse {

// The words of an `undo` besides its revision and its connection.
struct UndoWords {
  std::string flags;  // quoted for a shell, each after a space
  std::vector<std::string> args;
};

// The line is for the same cluster as the running command, and has no secret. `root` has the
// global flags.
[[nodiscard]] std::string undo_line(v3::Context& context, const cli::Command& root,
                                    std::int64_t revision, const UndoWords& words);

}  // namespace quorate::ctl::browse
