#include "server/config/flags/flag_set.h"

#include <fmt/format.h>

#include "common/cli/similar_flags.h"
#include "common/ensure.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "server/config/config_error.h"
#include "server/config/flags/help.h"
#include "server/config/flags/no_effect.h"

namespace quorate::config {

FlagSet::FlagSet(Config& config, const std::string& program)
    : command_{{.use = program}, cli::Syntax::flag}, table_{flag_table(config)} {
  table_.push_back({"config-file",
                    &config_file_,
                    "YAML or JSON file with all settings. Other flags and environment variables "
                    "are then ignored.",
                    Group::member,
                    {},
                    std::string{kNotInFile}});
  table_.push_back({"version",
                    &wants_version_,
                    "Print the version and exit.",
                    Group::member,
                    {},
                    std::string{kNotInFile}});
  for (const ServerFlag& flag : table_) {
    if (flag.name != kOnlyInFile) declare(flag.name, flag);
    if (!flag.old_name.empty()) declare(flag.old_name, flag);
  }
}

void FlagSet::declare(const std::string& name, const ServerFlag& flag) {
  names_.emplace(name, &flag);
  const bool is_listed = name == flag.name && !flag.help.empty();
  const std::string_view reason = why_without_effect(name);
  const Group group = reason.empty() ? flag.group : Group::no_effect;
  command_.add_flag(
      {.name = name,
       .type = is_boolean(flag.target) ? "" : "value",
       .help = reason.empty() ? flag.help : fmt::format("In etcd: {} Here: {}", flag.help, reason),
       .default_text = text_of(flag.target),
       .group = std::string{is_listed ? kHeadings.at(static_cast<std::size_t>(group)) : ""},
       .set = [this, name](std::string_view text) {
         // As with `age -r A -r B`, all recipients count. Other flags keep their last value.
         const bool adds = name == "backup-recipients" && is_set(name);
         return set(name, (adds ? given_.at(name) + ',' : "") + std::string{text});
       }});
}

void FlagSet::parse(const cli::Words& words) {
  const auto parsed = command_.parse(words);
  // Go's flag package stops at --help, whatever its value is and whatever follows.
  if (command_.find_flag("--help")->was_given) throw help_response(*this, command_.about().use);
  if (!parsed) {
    ConfigError error{kExitSyntax, parsed.error().message};
    error.err = parsed.error().message + "\n" +
                cli::suggest_flags(command_.unknown_flag(), command_.all_flags()) +
                usage_text(command_.about().use);
    throw error;
  }
  if (parsed->positionals.empty()) return;
  // Parsing ends at the first word that is not a flag, so the positionals are the last words.
  const std::string& stray = parsed->positionals[0];
  // A container's command follows the image's entry point.
  if (const std::string name = program_name(stray);
      name == "sh" || name == "ash" || name == "bash" || name.ends_with(".sh")) {
    refuse(go_quoted(stray) +
           " is not a valid flag; the container has no shell, or no such script. The image tagged "
           "`compat` has a shell. Or set the command to `etcd` or `etcdctl` and its arguments");
  }
  const std::size_t at = words.size() - parsed->positionals.size();
  const std::string before = at > 0 && words[at - 1].starts_with('-') ? words[at - 1] : "";
  const auto flag =
      names_.find(before.substr(std::min(before.find_first_not_of('-'), before.size())));
  const bool is_its_value = flag != names_.end() && is_boolean(flag->second->target);
  refuse(go_quoted(stray) + " is not a valid flag; " +
         (is_its_value ? fmt::format("write {0}=true or {0}=false, without a space", before)
                       : "write --NAME=VALUE, and put a value with spaces in quotes"));
}

Status FlagSet::set(std::string_view name, std::string_view text) {
  const auto found = names_.find(name);
  ENSURE(found != names_.end());
  if (name == "proxy" && (text == "on" || text == "readonly")) {
    return Error{Code::invalid_argument,
                 "this server has no proxy mode, but etcd's own proxy works in front of it"};
  }
  const Status done = assign(found->second->target, text);
  if (done) given_.insert_or_assign(std::string{name}, std::string{text});
  return done;
}

void FlagSet::check_spellings() const {
  for (const ServerFlag& flag : table_) {
    if (const auto* gate = std::get_if<Gate>(&flag.target)) check_gate(flag, *gate);
    if (!flag.old_name.empty() && is_set(flag.old_name) && is_set(flag.name)) {
      throw ConfigError{kExitRefused, fmt::format("--{0} is the former name of --{1}; remove --{0}",
                                                  flag.old_name, flag.name)};
    }
  }
}

void FlagSet::check_gate(const ServerFlag& flag, const Gate& gate) const {
  const auto old = given_.find(flag.name);
  const auto gates = given_.find("feature-gates");
  if (old == given_.end() || gates == given_.end()) return;
  const std::string_view feature = feature_name(gate.feature);
  for (const std::string& item : split_commas(gates->second)) {
    const auto equals = item.find('=');
    if (trimmed(std::string_view{item}.substr(0, equals)) != feature) continue;
    const auto wanted = fmt::format("--feature-gates={}={}", feature, item.substr(equals + 1));
    throw ConfigError{kExitRefused,
                      fmt::format("--{0}={1} and {2} set the same feature; remove --{0}", flag.name,
                                  old->second, wanted)};
  }
}

}  // namespace quorate::config
