// Commands that read, write, delete, copy or move any number of keys.
#pragma once

#include <memory>

#include "ctl/shell/command.h"
#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::keys {

[[nodiscard]] std::unique_ptr<Command> make_get();
[[nodiscard]] std::unique_ptr<Command> make_put();
[[nodiscard]] std::unique_ptr<Command> make_del();
[[nodiscard]] std::unique_ptr<Command> make_cp();
[[nodiscard]] std::unique_ptr<Command> make_mv();

// Subcommands of `snapshot`. `output` must outlive the commands.
[[nodiscard]] std::unique_ptr<Command> make_snapshot_get(const v3::OutputFlags& output);
[[nodiscard]] std::unique_ptr<Command> make_snapshot_ls(const v3::OutputFlags& output);

}  // namespace quorate::ctl::keys
