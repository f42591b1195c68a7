// Golden files. An exchange is its commands, a line of dashes, their output and an empty line.
//
//   campaign n1
//   ----
//   n1 pre_candidate term=0 leader=n0
//
// Lines that begin with # are for readers and stay where they are.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace quorate::testing {

struct Exchange {
  std::string before;  // the preceding comments and empty lines, unchanged
  std::vector<std::string> commands;
  std::string expected;
};

// Runs one command and returns its output, as lines ending in \n.
using RunCommand = std::function<std::string(const std::string& command)>;

// Returns the exchanges whose output differs from the expected one. With `is_rewritten`, updates
// the file instead and returns no differences.
[[nodiscard]] std::vector<std::string> run_transcript(const std::filesystem::path& file,
                                                      const RunCommand& run, bool is_rewritten);

}  // namespace quorate::testing
