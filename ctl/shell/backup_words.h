// The words of a command line that name a backup, for advice about the wrong ones.
#pragma once

#include <iosfwd>
#include <string>

#include "common/cli/command.h"

namespace quorate::ctl {

// The backup whose keys the command reads: the value of --from-file, or the first argument of a
// `snapshot` command. Empty if there is none. Requires: the command has parsed its words.
[[nodiscard]] std::string backup_named_by(const cli::Command& command, const cli::Words& args);

// Warns of a backup among the arguments, which are keys: --from-file was forgotten, or the shell
// has expanded `--from-file nights/*.db` to several words.
void warn_of_unread_backup(const cli::Command& command, const cli::Words& args, std::ostream& err);

// Lines that show the command with the snapshot `file` as its backup, and without passwords.
// `words` are the command's flags and arguments.
[[nodiscard]] std::string command_for_snapshot(const cli::Command& command, const cli::Words& words,
                                               const std::string& file);

}  // namespace quorate::ctl
