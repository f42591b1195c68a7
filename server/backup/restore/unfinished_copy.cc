#include "server/backup/restore/unfinished_copy.h"

namespace quorate::backup {

std::string copy_target(const std::string& name) {
  const std::filesystem::path path{name};
  const std::string ending = path.extension().string();  // with its dot
  const std::filesystem::path stem = path.stem();
  if (ending == ".partial")
    return (stem.extension().string().size() == 9 ? stem.stem() : stem).string();
  if (ending.size() == 7 && name.front() == '.') return stem.string().substr(1);
  // Only decimal digits are more likely a date that somebody has added.
  const bool is_of_aws = ending.size() == 9 &&
                         ending.find_first_not_of(".0123456789abcdefABCDEF") == ending.npos &&
                         ending.find_first_not_of(".0123456789") != ending.npos;
  return is_of_aws ? stem.string() : std::string{};
}

std::string harmless_leftover(const std::filesystem::path& path) {
  return path.string() +
         " is a leftover of an interrupted copy, and no restore uses it: run the copy again, and "
         "delete this file";
}

std::string unfinished_copy_of(const std::string& target) {
  return "it is a leftover of an interrupted copy of " + target + "; run the copy again";
}

}  // namespace quorate::backup
