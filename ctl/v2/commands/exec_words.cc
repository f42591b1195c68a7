#include "ctl/v2/commands/exec_words.h"

#include <algorithm>

namespace quorate::ctl::v2 {

ExecWords split_exec_words(const std::vector<std::string>& given,
                           const std::vector<std::string>& words) {
  if (words.size() < 2) return {};
  const auto separator = std::find(given.begin(), given.end(), "--");
  if (separator != given.end()) {
    const std::vector<std::string> command{separator + 1, given.end()};
    const auto before = words.size() - std::min(words.size(), command.size());
    if (before == 1 || (before == 2 && words[1] == "--")) return {words[0], command};
  }
  return {words.back(), {words.begin(), words.end() - 1}};
}

}  // namespace quorate::ctl::v2
