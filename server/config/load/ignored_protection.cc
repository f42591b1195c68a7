#include "server/config/load/ignored_protection.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "common/pack/age_keys.h"
#include "common/text/spelling.h"
#include "server/config/config_error.h"
#include "server/config/flags/secrets.h"
#include "server/membership/reach.h"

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
  const bool names_recipients =
      has("recip") || has("pient") || count_typos(without_program(bare), "backup-recipients");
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

std::vector<Url> urls_for_clients(const Config& config) {
  std::vector<Url> urls = config.listen.client_urls;
  urls.insert(urls.end(), config.listen.client_http_urls.begin(),
              config.listen.client_http_urls.end());
  return urls;
}

// Many recipes set the flags for certificates, and listen only on http://localhost.
bool is_plain_and_local(const std::vector<Url>& urls) {
  return std::ranges::none_of(urls, &Url::is_tls) &&
         std::ranges::all_of(urls, membership::is_local);
}

bool is_plain_and_reachable(const std::vector<Url>& urls) {
  return std::ranges::none_of(urls, &Url::is_tls) && !is_plain_and_local(urls);
}

// True if the settings that the server has read leave out what `unread` asks for.
bool lacks_protection(const Config& config, const UnreadSetting& unread) {
  const TlsConfig& tls = unread.is_for_peers ? config.peer_tls : config.client_tls;
  const std::vector<Url> client_urls = urls_for_clients(config);
  // A running cluster turns on peer TLS with the flags first, and with the URLs later.
  const bool is_exempt = unread.is_for_peers
                             ? std::ranges::none_of(config.listen.peer_urls, &Url::is_tls)
                             : is_plain_and_local(client_urls);
  switch (unread.protection) {
    case Protection::login:
      return !config.auth.has_root_password();
    case Protection::login_or_certificate:
      return !config.auth.has_root_password() &&
             !(tls.demands_certificate() && std::ranges::all_of(client_urls, &Url::is_tls));
    case Protection::certificate:
      return !is_exempt && !tls.demands_certificate();
    case Protection::ca:
      return !is_exempt && tls.trusted_ca_file.empty();
    case Protection::crl:
      return !is_exempt && tls.crl_file.empty();
    case Protection::allowed_names:
      return !is_exempt && tls.allowed_cns.empty() && tls.allowed_hostnames.empty();
    case Protection::backup_dir:
      return config.backup.dir.empty();
    case Protection::backup_url:
      return config.backup.url.empty();
    case Protection::data_dir:
      return false;  // load() looks at the directories
  }
  return true;
}

// The flags that demand client certificates, although other machines connect only without TLS.
// check_start() refuses a CRL and allowed names without one of these flags.
std::vector<std::string> flags_without_tls(const Config& config) {
  if (!is_plain_and_reachable(urls_for_clients(config))) return {};
  std::vector<std::string> flags;
  if (config.client_tls.client_cert_auth) flags.emplace_back("--client-cert-auth");
  if (!config.client_tls.trusted_ca_file.empty()) flags.emplace_back("--trusted-ca-file");
  return flags;
}

using Lack = IgnoredProtection::Lack;

Lack lack_of(Protection protection) {
  if (protection == Protection::login || protection == Protection::login_or_certificate) {
    return Lack::login;
  }
  const bool is_backup =
      protection == Protection::backup_dir || protection == Protection::backup_url;
  return is_backup ? Lack::backups : Lack::certificates;
}

// What a setting asks for, and the line in the server log if it has no effect.
std::pair<std::string, const char*> words_for(Lack lack) {
  if (lack == Lack::login) return {"a login", "a setting does not enable authentication"};
  if (lack == Lack::backups) return {"backups", "a setting does not make the server take backups"};
  return {"a check of certificates", "a setting does not make the server check certificates"};
}

}  // namespace

std::vector<IgnoredProtection> find_ignored_protection(const Config& config,
                                                       const UnreadSettings& unread,
                                                       const Log& log) {
  std::vector<IgnoredProtection> found;
  const auto add = [&](const std::string& setting, Lack lack, const std::string& advice,
                       bool stops_new_server = true) {
    if (std::ranges::count(found, setting, &IgnoredProtection::setting) > 0) return;
    const auto [wanted, warning] = words_for(lack);
    found.push_back({setting, setting + " asks for " + wanted + ", but has no effect. " + advice,
                     lack, stops_new_server});
    log.warn(warning, {{"setting", setting}, {"advice", advice}});
  };
  for (const std::string& flag : flags_without_tls(config)) {
    add(flag, Lack::certificates, "No client URL has TLS. Write https in --listen-client-urls.");
  }
  const bool is_peer_port_plain = is_plain_and_reachable(config.listen.peer_urls);
  const std::string no_peer_tls = "No peer URL has TLS. Write https in all peer URLs.";
  if (is_peer_port_plain && config.peer_tls.demands_certificate()) {
    // The CA alone has a use: it verifies the members that this one dials.
    const bool is_explicit = config.peer_tls.client_cert_auth;
    add(is_explicit ? "--peer-client-cert-auth" : "--peer-trusted-ca-file", Lack::peer_tls,
        no_peer_tls, is_explicit);
  }
  const bool is_local = std::ranges::all_of(urls_for_clients(config), membership::is_local) &&
                        std::ranges::all_of(config.listen.peer_urls, membership::is_local);
  for (const UnreadSetting& each : unread.all()) {
    if (is_peer_port_plain && each.is_for_peers && each.protection == Protection::certificate) {
      add(each.name, Lack::peer_tls, each.advice + ' ' + no_peer_tls);
    } else if (lacks_protection(config, each)) {
      // A wrapper holds this variable, starts a local server, and enables authentication itself.
      const bool is_of_wrapper = is_local && each.name == "ETCD_ROOT_PASSWORD";
      add(each.name, lack_of(each.protection), each.advice, !is_of_wrapper);
    }
  }
  return found;
}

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
    if (!each.is_null) refuse_ignored(config, each.key);
    if (each.is_unknown) refuse_unknown(config, each.key, each.value);
  }
  if (values.is_set("root-password-file")) refuse_ignored(config, "root-password-file");
  refuse_swallowed_recipients(config, values);
}

}  // namespace quorate::config
