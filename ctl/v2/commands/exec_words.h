// What `exec-watch` is told to watch, and what to run.
#pragma once

#include <string>
#include <vector>

namespace quorate::ctl::v2 {

struct ExecWords {
  std::string key{};
  std::vector<std::string> command{};  // empty: something is missing
};

// KEY -- COMMAND..., or COMMAND... KEY. `given`: all words behind the command's name. `words`: the
// same without flags; of "--", it has what etcdctl's rules leave. etcdctl itself knows the first
// form only after a flag, though its manual shows it without one.
[[nodiscard]] ExecWords split_exec_words(const std::vector<std::string>& given,
                                         const std::vector<std::string>& words);

}  // namespace quorate::ctl::v2
