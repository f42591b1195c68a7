#include "ctl/shell/flag_set.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/go_text.h"
#include "ctl/shell/text/typed_seconds.h"
#include "ctl/shell/typed_values.h"

namespace quorate::ctl {
namespace {

template <class T>
std::string shown(const T& value) {
  return fmt::to_string(value);
}

std::string shown(std::chrono::nanoseconds value) {
  return go_duration(value);
}

// Returns a flag that parses its value into `target`. Its errors give `advice`, unless that is
// empty because the parser gives its own. It refuses an integer that Go would read as octal.
template <class T, class Parse>
Flag bound(const char* name, const char* type, std::string help, T& target, std::string_view advice,
           Parse parse) {
  Flag flag{.name = name, .type = type, .help = std::move(help)};
  flag.text = [&target] { return shown(target); };
  if (target != T{})
    flag.default_text = flag.type == "string" ? go_quoted(flag.text()) : flag.text();
  flag.set = [&target, advice, parse](std::string_view text) -> Status {
    constexpr bool kIsInteger = std::is_integral_v<T> && !std::is_same_v<T, bool>;
    if (const Status plain = check_not_octal(text); kIsInteger && !plain) return plain;
    const Result<T> value = parse(text);
    if (!value) {
      if (advice.empty()) return value.error();
      return Error{Code::invalid_argument, fmt::format("{}; {}", value.error().message, advice)};
    }
    target = *value;
    return {};
  };
  return flag;
}

// The fields of one line of comma separated values (RFC 4180).
Result<std::vector<std::string>> split_list(std::string_view text) {
  std::vector<std::string> fields;
  if (text.empty()) return fields;
  fields.emplace_back();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ',') {
      fields.emplace_back();
    } else if (text[i] == '"' && fields.back().empty()) {
      const auto end = text.find('"', i + 1);
      if (end == std::string_view::npos) {
        return Error{Code::invalid_argument, "a quote is not closed; add the second one"};
      }
      fields.back() = text.substr(i + 1, end - i - 1);
      i = end;
    } else {
      fields.back() += text[i];
    }
  }
  return fields;
}

}  // namespace

void FlagSet::add(const char* name, bool& target, std::string help) {
  command_.add_flag(bound(name, "", std::move(help), target, "write true or false", parse_go_bool));
}

void FlagSet::add(const char* name, std::string& target, std::string help) {
  const auto copy = [](std::string_view text) { return std::string{text}; };
  command_.add_flag(bound(name, "string", std::move(help), target, "", copy));
}

void FlagSet::add(const char* name, std::int64_t& target, std::string help) {
  command_.add_flag(
      bound(name, "int", std::move(help), target, "write a whole number", parse_go_int));
}

void FlagSet::add(const char* name, std::uint64_t& target, std::string help) {
  const auto number = [](std::string_view text) { return parse_go_uint(text); };
  command_.add_flag(
      bound(name, "uint", std::move(help), target, "write a whole number, 0 or more", number));
}

void FlagSet::add(const char* name, std::chrono::nanoseconds& target, std::string help) {
  command_.add_flag(bound(name, "duration", std::move(help), target, "", parse_go_duration));
}

void FlagSet::add(const char* name, std::optional<std::chrono::nanoseconds>& target,
                  std::string help) {
  const auto set = [&target](std::string_view text) -> Status {
    target = parse_wait(text);
    if (!target) return Error{Code::invalid_argument, "needs a time such as 30, 0.5 or 5m"};
    return {};
  };
  command_.add_flag(
      {.name = name, .type = "seconds", .help = std::move(help), .set = set, .text = [&target] {
         return target ? go_duration(*target) : "";
       }});
}

void FlagSet::add(const char* name, std::vector<std::string>& target, std::string help) {
  const auto text = [&target] { return fmt::format("[{}]", fmt::join(target, ",")); };
  const auto append = [&target, is_default = true](std::string_view list) mutable -> Status {
    auto fields = split_list(list);
    if (!fields) return fields.error();
    if (std::exchange(is_default, false)) target.clear();
    target.insert(target.end(), fields->begin(), fields->end());
    return {};
  };
  command_.add_flag({.name = name,
                     .type = "strings",
                     .help = std::move(help),
                     .default_text = target.empty() ? "" : text(),
                     .set = append,
                     .text = text});
}

}  // namespace quorate::ctl
