#include "ctl/v2/options.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/shell/text/typed_values.h"

namespace quorate::ctl::v2 {
namespace {

Error usage_error(std::string text) {
  return {Code::invalid_argument, std::move(text)};
}

bool has_name(const Flag& flag, std::string_view name) {
  const auto names = names_of(flag);
  return std::find(names.begin(), names.end(), name) != names.end();
}

const Flag* find_flag(const Flags& flags, std::string_view name) {
  const auto found =
      std::find_if(flags.begin(), flags.end(), [&](const Flag& f) { return has_name(f, name); });
  return found == flags.end() ? nullptr : &*found;
}

// A word such as "--ttl=5", split into a name and an optional value.
struct FlagWord {
  std::string_view name;
  std::optional<std::string> value;
};
std::optional<FlagWord> as_flag(std::string_view word) {
  if (word.size() < 2 || word[0] != '-' || word == "--") return std::nullopt;
  word.remove_prefix(word[1] == '-' ? 2 : 1);
  const auto equals = word.find('=');
  if (equals == std::string_view::npos) return FlagWord{word, std::nullopt};
  return FlagWord{word.substr(0, equals), std::string{word.substr(equals + 1)}};
}

// Whether the text can be read as a value of that kind.
bool is_value(Flag::Kind kind, const std::string& text) {
  switch (kind) {
    case Flag::Kind::boolean:
      return parse_go_bool(text).has_value();
    case Flag::Kind::number:
      return parse_go_int(text).has_value();
    case Flag::Kind::duration:
      return parse_go_duration(text).has_value();
    case Flag::Kind::text:
    case Flag::Kind::list:
      return true;
  }
  return false;
}

std::string bad_value(const Flag& flag, std::string_view name, const std::string& value) {
  return fmt::format("invalid {}value {} for {}{}: parse error",
                     flag.kind == Flag::Kind::boolean ? "boolean " : "", go_quoted(value),
                     flag.kind == Flag::Kind::boolean ? "-" : "flag -", name);
}

}  // namespace

std::vector<std::string> names_of(const Flag& flag) {
  std::vector<std::string> names;
  std::string_view rest = flag.names;
  for (std::size_t end; (end = rest.find(", ")) != std::string_view::npos;) {
    names.emplace_back(rest.substr(0, end));
    rest.remove_prefix(end + 2);
  }
  names.emplace_back(rest);
  return names;
}

Result<Options> parse_options(const Flags& flags, std::vector<std::string> words) {
  Options options;
  std::map<std::string, std::string> forms;  // the name by which each flag was given
  std::size_t at = 0;
  for (; at < words.size(); ++at) {
    auto word = as_flag(words[at]);
    if (!word) break;
    const Flag* flag = find_flag(flags, word->name);
    if (flag == nullptr) {
      return usage_error(fmt::format("flag provided but not defined: -{}", word->name));
    }
    if (!word->value && flag->kind == Flag::Kind::boolean) word->value = "true";
    if (!word->value) {
      if (at + 1 == words.size()) {
        return usage_error(fmt::format("flag needs an argument: -{}", word->name));
      }
      word->value = words[++at];
    }
    if (!is_value(flag->kind, *word->value)) {
      return usage_error(bad_value(*flag, word->name, *word->value));
    }
    if (const Status plain = check_not_octal(*word->value);
        !plain && flag->kind == Flag::Kind::number) {
      return usage_error(fmt::format("invalid value {} for flag -{}: {}", go_quoted(*word->value),
                                     word->name, plain.error().message));
    }
    const auto names = names_of(*flag);
    const std::string& name = names[0];
    const auto form = forms.emplace(name, word->name).first;
    if (form->second != word->name) {
      return usage_error("Cannot use two forms of the same flag: " + names[1] + ' ' + name);
    }
    options.values_[name].push_back(*word->value);
  }
  if (at < words.size() && words[at] == "--") ++at;
  options.words.assign(words.begin() + static_cast<std::ptrdiff_t>(at), words.end());
  return options;
}

std::vector<std::string> flags_first(const Flags& flags, const std::vector<std::string>& words) {
  std::vector<std::string> front;
  std::vector<std::string> back;
  bool may_be_value = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "--") {
      back.insert(back.begin(), word);
      back.insert(back.end(), words.begin() + static_cast<std::ptrdiff_t>(i) + 1, words.end());
      break;
    }
    const auto flag = as_flag(word);
    if (may_be_value) {
      front.push_back(word);
      may_be_value = false;
    } else if (flag && find_flag(flags, flag->name) != nullptr) {
      front.push_back(word);
      may_be_value = !flag->value;
    } else {
      back.push_back(word);
    }
  }
  front.insert(front.end(), back.begin(), back.end());
  return front;
}

void Options::replace(const std::string& name, std::string value) {
  values_[name] = {std::move(value)};
}

bool Options::is_given(std::string_view name) const {
  return values_.find(name) != values_.end();
}

std::vector<std::string> Options::list(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::vector<std::string>{} : found->second;
}

std::string Options::text(std::string_view name) const {
  const auto all = list(name);
  return all.empty() ? "" : all.back();
}

bool Options::boolean(std::string_view name) const {
  return is_given(name) && *parse_go_bool(text(name));
}

std::int64_t Options::number(std::string_view name) const {
  return is_given(name) ? *parse_go_int(text(name)) : 0;
}

std::chrono::nanoseconds Options::duration(std::string_view name,
                                           std::chrono::nanoseconds otherwise) const {
  return is_given(name) ? *parse_go_duration(text(name)) : otherwise;
}

}  // namespace quorate::ctl::v2
