#include "server/config/load/ignored_protection.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "common/pack/age_keys.h"
#include "server/config/config_error.h"
#include "server/config/flags/environment.h"
#include "server/config/flags/nearest.h"
#include "server/config/flags/secrets.h"

namespace quorate::config {
namespace {

bool has_part(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

bool uploads_plain(const Config& config) {
  return !config.backup.url.empty() && config.backup.recipients.empty();
}

[[noreturn]] void refuse_plain(const std::string& sign) {
  refuse(sign +
         ", so the backups would not be encrypted. Set an age public key in --backup-recipients "
         "(in the configuration file, if there is one), or remove the setting");
}

// `name` is the name of a setting as it was written. It has no effect unless `config` shows one.
void refuse_ignored(const Config& config, const std::string& name) {
  const std::string bare = bare_name(name);
  if (config.auth.root_password_file.empty() && bare.ends_with("rootpasswordfile")) {
    refuse(
        name +
        " has no effect, so a new cluster would run without authentication. Set "
        "--root-password-file (in the configuration file, if there is one), or remove the setting");
  }
  if (uploads_plain(config) && has_part(bare, "recipient")) refuse_plain(name + " has no effect");
}

// The bare name without the prefix of a variable.
std::string_view without_program(std::string_view bare) {
  for (const std::string_view prefix : {"etcd", "quoratedefault", "quorate"}) {
    if (bare.starts_with(prefix)) return bare.substr(prefix.size());
  }
  return bare;
}

// `value` is that of a variable, or YAML such as "enabled: false".
bool is_switched_off(std::string_view value) {
  constexpr std::array<std::string_view, 11> kOff{"",  "false", "f",    "no",      "n",       "off",
                                                  "0", "none",  "null", "disable", "disabled"};
  if (!has_part(value, "\n")) value.remove_prefix(value.rfind(':') + 1);
  return std::ranges::count(kOff, bare_name(value)) > 0;
}

// `name` may be a path in the file.
bool begins_with(const std::string& name, std::string_view word) {
  return without_program(bare_name(name)).starts_with(word) ||
         without_program(bare_name(name.substr(name.rfind('/') + 1))).starts_with(word);
}

// "Key" alone proves nothing: a backup script also has keys for TLS, SSH and S3. Recipients with an
// @ are those of mail.
bool asks_for_encryption(const Config& config, const std::string& name, const std::string& value) {
  const std::string bare = bare_name(name);
  const auto has = [&](std::string_view part) { return has_part(bare, part); };
  const bool is_negated = has("unencrypt") || has("noencrypt") || has("skip") || has("disable");
  if (!is_negated && !is_switched_off(value)) {
    if (has("backup") && has("crypt")) return true;
    if (has("backupagekey") || has("backuppublickey")) return true;
    if (uploads_plain(config) && begins_with(name, "encrypt")) return true;
  }
  Nearest typo;
  typo.offer(without_program(bare), "backup-recipients", "backup-recipients");
  const bool names_recipients = has("recip") || has("pient") || !typo.suggestion().empty();
  return has("backup") && names_recipients && !has_part(value, "@") && !has("mail");
}

// Any other unknown setting may be the operator's own, such as ETCD_BACKUP_RETENTION_DAYS.
void refuse_unknown(const Config& config, const std::string& name, const std::string& value) {
  if (!config.backup.has_place() || !config.backup.recipients.empty()) return;
  const bool asks = asks_for_encryption(config, name, value);
  if (!asks && !pack::has_key(value)) return;
  const std::string sign =
      loggable({}, name) + " is not a known setting" + (asks ? "" : ", but holds an age key");
  if (uploads_plain(config)) refuse_plain(sign);
  refuse(sign +
         ". It suggests encryption, but --backup-dir is never encrypted. Rename or remove it");
}

// Wrong quotes join two arguments, and an empty variable makes a flag the value of the one before.
void refuse_swallowed_recipients(const Config& config, const FlagSet& flags) {
  if (!config.backup.has_place() || !config.backup.recipients.empty()) return;
  for (const auto& [name, value] : flags.given()) {
    if (name == "backup-recipients") continue;
    if (pack::has_key(value) || has_part(value, "--backup-recipients") ||
        has_part(value, "BACKUP_RECIPIENTS=")) {
      const std::string sign = "the recipients have become part of the value of " + name;
      if (uploads_plain(config)) refuse_plain(sign);
      refuse(sign + ". Check the quotes; --backup-recipients also needs --backup-url");
    }
  }
}

// For a service named etcd-backup, Kubernetes gives each pod ETCD_BACKUP_SERVICE_HOST,
// ETCD_BACKUP_PORT=tcp://10.0.0.1:80, ETCD_BACKUP_PORT_80_TCP_ADDR and others.
bool is_service_link(const std::string& variable, const std::string& value) {
  const std::size_t port = variable.rfind("_PORT_");
  const bool has_number = port != std::string::npos &&
                          std::isdigit(static_cast<unsigned char>(variable[port + 6])) != 0;
  return has_number || variable.ends_with("_SERVICE_HOST") || has_part(variable, "_SERVICE_PORT") ||
         (variable.ends_with("_PORT") && has_part(value, "://"));
}

bool is_known_variable(const FlagSet& flags, const std::string& variable) {
  return std::ranges::any_of(flags.names(), [&](const auto& each) {
    const std::string own = variable_name(each.first);
    return variable == own || variable == "QUORATE_DEFAULT" + own.substr(own.find('_'));
  });
}

void check_unknown_variable(const Config& config, const std::string& variable,
                            const std::string& value, const Log& log) {
  refuse_unknown(config, variable, value);
  // A pod may pass its key on, as in --backup-recipients=$(QUORATE_KEY).
  const bool has_unused_key =
      pack::has_key(value) && std::ranges::count(config.backup.recipients, value) == 0;
  if (!config.backup.has_place() || !(begins_with(variable, "backup") || has_unused_key)) return;
  log.warn("an unknown variable has no effect on the backups",
           {{"environment-variable", loggable({}, variable)}});
}

// The variable may belong to a start script or to another program, such as SOPS.
void check_foreign_variable(const Config& config, const std::string& variable,
                            const std::string& value, const Log& log) {
  const std::string bare = bare_name(variable);
  // Recipients with an @ are those of mail.
  const bool names_recipients = has_part(bare, "recipient") && !is_switched_off(value) &&
                                !has_part(value, "@") && !is_service_link(variable, value);
  if (!uploads_plain(config) || !(pack::has_key(value) || names_recipients)) return;
  if (has_part(bare, "backup")) refuse_plain(variable + " has no effect");
  log.warn("a variable holds recipients or an age key, but the backups are not encrypted",
           {{"environment-variable", variable}, {"advice", "Use --backup-recipients."}});
}

}  // namespace

void check_protection(const Config& config, const FlagSet& flags,
                      const std::vector<std::string>& environment, const Log& log) {
  for (const char* flag : {"backup-recipients", "root-password-file"}) {
    if (flags.is_set(flag)) refuse_ignored(config, std::string{"--"} + flag);
  }
  refuse_swallowed_recipients(config, flags);
  for (const std::string& entry : environment) {
    const std::string variable = entry.substr(0, entry.find('='));
    const std::string value = entry.substr(std::min(variable.size() + 1, entry.size()));
    const std::string bare = bare_name(variable);
    if (without_program(bare) == bare) {
      check_foreign_variable(config, variable, value, log);
      continue;
    }
    refuse_ignored(config, variable);
    if (without_program(bare).starts_with("ctl") || without_program(bare).starts_with("utl")) {
      check_foreign_variable(config, variable, value, log);
    } else if (!is_known_variable(flags, variable) && !is_service_link(variable, value)) {
      check_unknown_variable(config, variable, value, log);
    }
  }
}

void check_protection_in_file(const Config& config, const FlagSet& values,
                              const std::vector<IgnoredKey>& ignored) {
  for (const IgnoredKey& each : ignored) {
    refuse_ignored(config, each.key);
    if (each.is_unknown) refuse_unknown(config, each.key, each.value);
  }
  if (values.is_set("root-password-file")) refuse_ignored(config, "root-password-file");
  refuse_swallowed_recipients(config, values);
}

}  // namespace quorate::config
