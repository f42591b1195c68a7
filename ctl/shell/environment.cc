#include "ctl/shell/environment.h"

#include <algorithm>
#include <ostream>

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>

#include "common/clock.h"
#include "common/log/log_line.h"
#include "common/pack/age_keys.h"
#include "ctl/shell/secrets.h"

namespace quorate::ctl {
namespace {

constexpr std::string_view kPrefix = "ETCDCTL_";
constexpr std::string_view kDefaultPrefix = "QUORATECTL_DEFAULT_";

void log(std::ostream& err, LogLevel level, const LogMessage& message, LogFields fields) {
  err << log_line(LogFormat::json, LogTime::microseconds, SystemClock{}.wall(), level, message,
                  fields)
      << '\n';
}

std::string loggable(const std::string& variable) {
  const std::string name = variable.substr(0, variable.find('='));
  return name + '=' + without_secret(name, variable_value(variable));
}

void set_or_warn(const Flag& flag, const std::string& variable, std::ostream& err) {
  const std::string value = variable_value(variable);
  if (value.empty()) return;
  const Status set = flag.set(value);
  if (set) return;
  log(err, LogLevel::warn, "environment variable without effect: it cannot be read",
      {{"environment-variable", loggable(variable)},
       {"error",
        pack::has_secret_key(value) ? "it holds an age private key" : set.error().message}});
}

void apply_defaults(const std::vector<Flag>& flags, const std::vector<std::string>& variables,
                    std::ostream& err) {
  const auto is_default = [](const std::string& text) { return text.starts_with(kDefaultPrefix); };
  if (std::ranges::none_of(variables, is_default)) return;
  const auto find_set = [&](const std::string& name) {
    return std::ranges::find_if(variables, [start = name + '='](const std::string& variable) {
      return variable.starts_with(start) && !variable_value(variable).empty();
    });
  };
  for (const Flag& flag : flags) {
    if (flag.was_given || find_set(variable_name(flag.name)) != variables.end()) continue;
    const auto found = find_set(default_variable_name(flag.name));
    if (found != variables.end()) set_or_warn(flag, *found, err);
  }
}

}  // namespace

std::string variable_name(std::string_view flag_name) {
  const std::string name = std::string{kPrefix}.append(flag_name);
  return absl::StrReplaceAll(absl::AsciiStrToUpper(name), {{"-", "_"}});
}

std::string default_variable_name(std::string_view flag_name) {
  return std::string{kDefaultPrefix} + variable_name(flag_name).substr(kPrefix.size());
}

std::string variable_value(std::string_view variable) {
  const auto equals = variable.find('=');
  if (equals == std::string_view::npos) return {};
  variable.remove_prefix(equals + 1);
  if (variable.ends_with('\r')) variable.remove_suffix(1);
  return std::string{variable};
}

Outcome<> apply_environment(const std::vector<Flag>& flags,
                            const std::vector<std::string>& variables,
                            const std::vector<std::string>& known, std::ostream& err) {
  for (const std::string& variable : variables) {
    if (!variable.starts_with(kPrefix)) continue;
    const std::string name = variable.substr(0, variable.find('='));
    const auto found =
        std::ranges::find(flags, name, [](auto& f) { return variable_name(f.name); });
    if (found == flags.end()) {
      if (std::find(known.begin(), known.end(), name) != known.end()) continue;
      log(err, LogLevel::warn, "unrecognized environment variable",
          {{"environment-variable", loggable(variable)}});
    } else if (found->was_given) {
      log(err, LogLevel::fatal,
          name + " conflicts with --" + found->name + "; unset the variable, or omit the flag",
          {{"environment-variable", name}});
      return Failure{kExitError, {}};
    } else {
      set_or_warn(*found, variable, err);
    }
  }
  apply_defaults(flags, variables, err);
  return {};
}

}  // namespace quorate::ctl
