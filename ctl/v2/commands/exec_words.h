// Splits the arguments of `exec-watch` into the key to watch and the command to run.
#pragma once

#include <string>
#include <vector>

namespace quorate::ctl::v2 {

struct ExecWords {
  std::string key{};
  std::vector<std::string> command{};  // empty if the key or the command is missing
};

// Accepts KEY -- COMMAND... or COMMAND... KEY. `given` holds all words after the command's name.
// `words` holds the same without flags, and keeps "--" only where etcdctl's rules keep it. etcdctl
// accepts the first form only after a flag, though its manual shows it without one.
[[nodiscard]] ExecWords split_exec_words(const std::vector<std::string>& given,
                                         const std::vector<std::string>& words);

}  // namespace quorate::ctl::v2
