#include "common/cli/similar_flags.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "common/text/spelling.h"

namespace quorate::cli {
namespace {

constexpr std::size_t kSuggestionsMax = 5;
constexpr std::size_t kWordLettersMin = 3;  // shorter words, such as "to", fit too many flags

// The names are in lower case, with a dash between words.
bool begins_a_word(const std::string& part, const std::string& name) {
  return part.size() >= kWordLettersMin && ('-' + name).find('-' + part) != std::string::npos;
}

// For "to-rev" and "from-revision": the last word of `typed` begins a word of `name`.
bool has_last_word(const std::string& typed, const std::string& name) {
  return begins_a_word(typed.substr(typed.rfind('-') + 1), name);
}

}  // namespace

std::string suggest_flags(std::string_view name, const std::vector<Flag>& flags) {
  std::string typed{name};
  for (char& c : typed) {
    c = c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  // Only the best kind of similarity is shown, so that `--time` gets --to-time without
  // --dial-timeout.
  std::map<int, std::vector<std::string>> ranked;
  for (const Flag& flag : flags) {
    const std::string& own = flag.name;
    if (own.size() == 1) continue;
    if (own == typed) {
      ranked[0].push_back(own);
    } else if (count_typos(typed, own) || own.ends_with('-' + typed) ||
               (begins_a_word(typed, own) && own.starts_with(typed))) {
      ranked[1].push_back(own);
    } else if (begins_a_word(typed, own) || begins_a_word(own, typed)) {
      ranked[2].push_back(own);
    } else if (has_last_word(typed, own)) {
      ranked[3].push_back(own);
    }
  }
  if (ranked.empty() || ranked.begin()->second.size() > kSuggestionsMax) return {};
  const std::vector<std::string>& names = ranked.begin()->second;
  std::string line = "Did you mean --" + names[0];
  for (std::size_t at = 1; at < names.size(); ++at) {
    line += (at + 1 == names.size() ? " or --" : ", --") + names[at];
  }
  return line + "?\n";
}

}  // namespace quorate::cli
