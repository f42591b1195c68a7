// The command line for the v2 API, as a function.
#pragma once

#include <string>
#include <vector>

#include "common/cli/command.h"
#include "ctl/shell/failure.h"
#include "ctl/shell/invocation.h"

namespace quorate::ctl::v2 {

// `program` is the name that the program was called by, and `words` are its arguments.
Outcome<> run_program(const std::string& program, const std::vector<std::string>& words,
                      Invocation& invocation);

// True if `words` are a v2 line with a global flag that `v3_root` lacks, which it names on `err`,
// or with cluster-health. Fails if a likely mistake would change v2's users or roles, not v3's.
Outcome<bool> selects_v2(const cli::Words& words, const cli::Command& v3_root, std::ostream& err);

// All v2 commands, with their flags and help texts.
[[nodiscard]] std::unique_ptr<cli::Command> make_tree();

// True if `word` is a flag of any of these commands, and the next word is its value.
[[nodiscard]] bool takes_value(const std::string& word);

}  // namespace quorate::ctl::v2
