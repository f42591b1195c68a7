// The program as a function: words in, output and exit status out.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

namespace quorate::ctl {

// `program` is the name that the program was called by, `words` are its arguments, and `variables`
// is the environment as "NAME=value". Returns the exit status.
int run_program(const std::string& program, std::vector<std::string> words,
                const std::vector<std::string>& variables, std::ostream& out, std::ostream& err);

}  // namespace quorate::ctl
