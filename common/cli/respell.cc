#include "common/cli/respell.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "common/text/hidden_passwords.h"

namespace quorate::cli {
namespace {

constexpr auto kNone = std::string::npos;

bool is_flag(const std::string& word) {
  return word.size() > 1 && word[0] == '-' && word != "--";
}

std::string name_in(const std::string& word) {
  return word.substr(0, word.find('=')).substr(word[1] == '-' ? 2 : 1);
}

// The first word that is neither a flag nor a flag's value. An unknown flag takes a value.
Words::iterator first_plain_word(const Command& command, Words& words) {
  for (auto word = words.begin(); word != words.end() && *word != "--"; ++word) {
    if (word->empty()) continue;
    if (!is_flag(*word)) return word;
    if (word->find('=') != kNone || (word->size() > 2 && !word->starts_with("--"))) continue;
    const auto flag = command.find_flag(*word);
    if (!(flag && flag->is_bool()) && ++word == words.end()) break;
  }
  return words.end();
}

struct Respeller {
  void read() {
    for (const Command* at = &command; at->parent() != nullptr; at = at->parent()) {
      out.words.insert(out.words.begin(), at->name());
    }
    std::size_t arguments = 0;
    while (next < words.size() && out.error.empty()) {
      const std::string& word = words[next++];
      const bool flags_ended = out.separator || (is_go && arguments > 0);
      if (!flags_ended && word == "--") {
        out.separator = arguments;
      } else if (flags_ended || !is_flag(word)) {
        out.words.push_back('=' + word);
        ++arguments;
      } else {
        out.error = is_go || word[1] == '-' ? read_name(word) : read_letters(word.substr(1));
      }
    }
  }

  // Returns false if the flag needs a value and none follows.
  bool write(const Flag& flag, const std::string& typed, std::optional<std::string> value) {
    if (!value && !flag.is_bool() && next == words.size()) return false;
    if (!value) value = flag.is_bool() ? "true" : words[next++];
    out.words.push_back(fmt::format("--{}={}={}", flag.name, typed, *value));
    return true;
  }

  // Returns the error, or an empty string; so does read_letters().
  std::string read_name(const std::string& word) {
    const std::string name = name_in(word);
    if (name.empty() || name[0] == '-') return "bad flag syntax: " + word;
    const auto flag = is_go ? find_go_flag(command, word) : command.find_flag("--" + name);
    if (!flag) out.unknown_flag = name;
    if (!flag && !is_go) return "unknown flag: --" + name;
    if (!flag) {
      const std::string shown = word[1] == '-' ? '-' + name : without_attached_password('-' + name);
      return "flag provided but not defined: " + shown;
    }
    const auto equals = word.find('=');
    const auto value = equals == kNone ? std::nullopt : std::optional{word.substr(equals + 1)};
    if (!write(*flag, name, value))
      return "flag needs an argument: -" + (is_go ? name : '-' + name);
    if (forms.emplace(flag->name, name).first->second == name) return {};
    return fmt::format("Cannot use two forms of the same flag: {} {}", flag->alias, flag->name);
  }

  // One word may hold several letters: -il, -wjson, -w=json.
  std::string read_letters(std::string_view letters) {
    for (; !letters.empty(); letters.remove_prefix(1)) {
      const std::string letter{letters[0]};
      const std::string_view rest = letters.substr(1);
      const auto flag = command.find_flag('-' + letter);
      if (!flag) {
        out.unknown_flag = letters.substr(0, letters.find('='));  // as in -prefix
        return fmt::format("unknown shorthand flag: '{}' in {}", letter,
                           without_attached_password('-' + std::string{letters}));
      }
      std::optional<std::string> value;
      if (!flag->is_bool() && !rest.empty()) value = rest;
      if (rest.size() > 1 && rest[0] == '=') value = rest.substr(1);
      if (!write(*flag, letter, value)) {
        return fmt::format("flag needs an argument: '{0}' in -{0}", letter);
      }
      if (value) break;
    }
    return {};
  }

  const Command& command;
  const Words& words;
  const bool is_go = command.syntax() == Syntax::flag;
  std::size_t next = 0;
  std::map<std::string, std::string> forms{};  // the name by which each flag was first given
  Respelled out{};
};

}  // namespace

Found match_command(Command& root, const Words& words, bool (*needs_full_name)(const Command&)) {
  Words rest = words;
  const auto word = first_plain_word(root, rest);
  std::vector<Command*> matches = root.children();
  if (word == rest.end() || matches.empty()) return {&root, rest, {}};
  const bool is_exact = std::ranges::count(matches, *word, &Command::name) > 0;
  std::erase_if(matches, [&](const Command* child) {
    if (is_exact) return child->name() != *word;
    return !child->name().starts_with(*word) || (needs_full_name && needs_full_name(*child));
  });
  if (matches.size() != 1) return {&root, rest, *word};
  rest.erase(word);
  return match_command(*matches[0], rest, needs_full_name);
}

Respelled respell(const Command& command, const Words& words) {
  Respeller respeller{command, words};
  respeller.read();
  return std::move(respeller.out);
}

Marked unmark(const std::string& word) {
  return {word.substr(0, word.find('=')), word.substr(word.find('=') + 1)};
}

std::optional<Flag> find_go_flag(const Command& command, const std::string& word) {
  if (!is_flag(word)) return std::nullopt;
  const std::string name = name_in(word);
  const auto flag = command.find_flag("--" + name);
  return flag || name.size() != 1 ? flag : command.find_flag('-' + name);
}

}  // namespace quorate::cli
