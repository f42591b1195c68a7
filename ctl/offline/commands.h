// Commands that work on files and need no server.
#pragma once

#include <memory>

#include "ctl/shell/command.h"
#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::offline {

// Subcommands of `snapshot`. `output` must outlive the commands.
[[nodiscard]] std::unique_ptr<Command> make_snapshot_status(const v3::OutputFlags& output);
[[nodiscard]] std::unique_ptr<Command> make_snapshot_restore(const v3::OutputFlags& output);

// `etcdutl defrag` and `etcdutl migrate`
[[nodiscard]] std::unique_ptr<Command> make_defrag();
[[nodiscard]] std::unique_ptr<Command> make_migrate();
// The action of `defrag --data-dir`, in etcdutl and in etcdctl.
Outcome<> defrag_directory(const std::string& data_dir, Invocation& invocation);

// `hashkv`
[[nodiscard]] std::unique_ptr<Command> make_hashkv(const v3::OutputFlags& output);

}  // namespace quorate::ctl::offline
