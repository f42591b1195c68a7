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

// If `words` are a valid v2 command line, returns the word that shows that v2 is meant: a global
// flag that `v3_root` lacks, or "cluster-health". Otherwise returns an empty string. A command such
// as `set` is not enough, because the same script's `get` would read v3.
[[nodiscard]] std::string selecting_word(const std::vector<std::string>& words,
                                         const cli::Command& v3_root);

// True if `word` is a flag of any of these commands, and the next word is its value.
[[nodiscard]] bool takes_value(const std::string& word);

}  // namespace quorate::ctl::v2
