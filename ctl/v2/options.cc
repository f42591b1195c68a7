#include "ctl/v2/options.h"

#include <optional>
#include <utility>

#include "common/cli/respell.h"
#include "common/text/go_text.h"
#include "ctl/shell/text/typed_seconds.h"
#include "ctl/shell/typed_values.h"

namespace quorate::ctl::v2 {
namespace {

// Whether the text can be read as a value of that kind.
bool is_value(FlagSpec::Kind kind, std::string_view text) {
  switch (kind) {
    case FlagSpec::Kind::boolean:
      return parse_go_bool(text).has_value();
    case FlagSpec::Kind::number:
    case FlagSpec::Kind::seconds:
      return parse_go_int(text).has_value();
    case FlagSpec::Kind::duration:
      return parse_go_duration(text).has_value();
    case FlagSpec::Kind::text:
    case FlagSpec::Kind::list:
      return true;
  }
  return false;
}

}  // namespace

void Options::declare(cli::Command& command, const Flags& flags) {
  for (const auto& [names, kind, help, default_text] : flags) {
    const auto set = [this, of_kind = kind,
                      name = names.substr(0, names.find(','))](std::string_view typed) -> Status {
      const bool is_seconds = of_kind == FlagSpec::Kind::seconds;
      const std::string text = is_seconds ? as_seconds(typed) : std::string{typed};
      if (!is_value(of_kind, text)) return Error{Code::invalid_argument, "parse error"};
      values_[name].emplace_back(text);
      return is_seconds || of_kind == FlagSpec::Kind::number ? check_not_octal(text) : Status{};
    };
    command.add_flag({.name = names,
                      .type = kind == FlagSpec::Kind::boolean ? "" : "value",
                      .help = help,
                      .default_text = default_text,
                      .set = set});
  }
}

std::vector<std::string> flags_first(const cli::Command& command,
                                     const std::vector<std::string>& words) {
  std::vector<std::string> front;
  std::vector<std::string> back;
  std::optional<cli::Flag> open_flag;  // the last word, if it is a flag without "="
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "--") {
      back.insert(back.begin(), word);
      back.insert(back.end(), words.begin() + static_cast<std::ptrdiff_t>(i) + 1, words.end());
      break;
    }
    const auto before = std::exchange(open_flag, std::nullopt);
    auto flag = before && !before->is_bool() ? std::nullopt : cli::find_go_flag(command, word);
    if (before || flag) {
      front.push_back(word);
      if (word.find('=') == std::string::npos) open_flag = std::move(flag);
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
