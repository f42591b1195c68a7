#include "server/config/flags/environment.h"

#include <algorithm>
#include <map>
#include <set>

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>
#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/spelling.h"
#include "common/text/typed_path.h"
#include "server/config/config_error.h"
#include "server/config/flags/secrets.h"

namespace quorate::config {
namespace {

constexpr std::string_view kPrefix = "ETCD_";
constexpr std::string_view kDefaultPrefix = "QUORATE_DEFAULT_";
constexpr std::string_view kVersionVariable = "ETCD_VERSION";

void use(FlagSet& flags, const std::string& name, const std::string& variable,
         const std::string& value, const Log& log) {
  const bool is_text = std::holds_alternative<std::string*>(flags.names().at(name)->target);
  // A value that is only a Windows line end counts as unset, unless a path of that name exists.
  if (without_line_end(value).empty() && !(is_text && path_exists(value))) return;
  if (const Status done = flags.set(name, value); !done) {
    throw ConfigError{kExitRefused,
                      fmt::format("invalid value {} for {}: {}", go_quoted(loggable(name, value)),
                                  variable, done.error().message)};
  }
  log.info("recognized and used environment variable",
           {{"variable-name", variable}, {"variable-value", loggable(name, value)}});
}

// Also finds "etcd_name", "QUORATE_NAME", and a name after a byte-order mark.
void warn_of_unknown_variable(const FlagSet& flags, const std::string& entry, const Log& log) {
  const std::string variable = entry.substr(0, entry.find('='));
  std::string bare = bare_name(variable);
  if (bare.starts_with("quorate")) bare.replace(0, std::string_view{"quorate"}.size(), "etcd");
  if (!bare.starts_with("etcd")) return;
  if (bare == "etcdrootpassword") return;  // ignored_protection.cc reports it
  const bool has_prefix = variable.starts_with(kPrefix);
  std::map<std::size_t, std::string> by_typos;
  for (const auto& [name, flag] : flags.names()) {
    const auto typos = count_typos(bare.substr(4), name);
    if (typos && (has_prefix || *typos == 0)) by_typos.emplace(*typos, variable_name(name));
  }
  if (!by_typos.empty()) {
    log.warn("unrecognized environment variable", {{"environment-variable", loggable(entry)},
                                                   {"did-you-mean", by_typos.begin()->second}});
  } else if (has_prefix) {
    log.warn("unrecognized environment variable", {{"environment-variable", loggable(entry)}});
  }
}

void apply_defaults(FlagSet& flags, const std::vector<std::string>& environment, const Log& log) {
  for (const ServerFlag& flag : flags.table()) {
    if (flag.name == kOnlyInFile || flags.is_set(flag.name) || flags.is_set(flag.old_name))
      continue;
    const std::string variable = variable_name(flag.name);
    const auto is_own = [&](const std::string& entry) { return entry.starts_with(variable + '='); };
    if (std::ranges::any_of(environment, is_own)) continue;
    const std::string fallback = std::string{kDefaultPrefix} + variable.substr(kPrefix.size());
    use(flags, flag.name, fallback, value_of(environment, fallback), log);
  }
}

}  // namespace

std::string variable_name(std::string_view flag) {
  const std::string name = std::string{kPrefix}.append(flag);
  return absl::StrReplaceAll(absl::AsciiStrToUpper(name), {{"-", "_"}});
}

std::string value_of(const std::vector<std::string>& environment, std::string_view variable) {
  for (const std::string& entry : environment) {
    if (entry.starts_with(variable) && entry.size() > variable.size() &&
        entry[variable.size()] == '=') {
      return entry.substr(variable.size() + 1);
    }
  }
  return {};
}

std::string image_data_dir(const std::vector<std::string>& environment) {
  return value_of(environment, "QUORATE_IMAGE_DATA_DIR");
}

void drop_image_variable(std::vector<std::string>& environment) {
  const std::string value = image_data_dir(environment);
  if (!value.empty()) std::erase(environment, "ETCD_DATA_DIR=" + value);
}

void apply_environment(FlagSet& flags, const std::vector<std::string>& environment,
                       const Log& log) {
  if (const auto version = value_of(environment, kVersionVariable); !version.empty()) {
    log.warn("cannot set special environment variable",
             {{"key", kVersionVariable}, {"value", version}});
  }
  std::set<std::string, std::less<>> shadowed;
  std::set<std::string, std::less<>> known{std::string{kVersionVariable}};
  for (const auto& [name, flag] : flags.names()) {
    const std::string variable = variable_name(name);
    if (flags.is_set(name)) {
      shadowed.insert(variable);
    } else if (known.insert(variable).second) {
      use(flags, name, variable, value_of(environment, variable), log);
    }
  }
  for (const std::string& entry : environment) {
    const std::string_view variable = std::string_view{entry}.substr(0, entry.find('='));
    if (shadowed.contains(variable)) {
      const std::string reason =
          std::string{variable} + " conflicts with its flag; unset the variable, or omit the flag";
      log.fatal(reason, {{"environment-variable", variable}});
      ConfigError error{kExitRefused, reason};
      error.is_logged = true;
      throw error;
    }
    if (!known.contains(variable)) warn_of_unknown_variable(flags, entry, log);
  }
  apply_defaults(flags, environment, log);
}

}  // namespace quorate::config
