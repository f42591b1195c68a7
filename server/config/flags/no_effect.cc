#include "server/config/flags/no_effect.h"

#include <algorithm>
#include <sstream>
#include <string>

namespace quorate::config {
namespace {

bool is_given(const FlagSet& flags, const FeatureGates& gates, std::string_view setting) {
  for (const FeatureInfo& info : all_features()) {
    if (setting == info.name) return gates.is_named(info.feature);
    if (setting == std::string{info.name} + "=false") {
      return gates.is_named(info.feature) && !gates.enabled(info.feature);
    }
  }
  return std::ranges::any_of(flags.table(), [&](const ServerFlag& flag) {
    if (flag.name == kOnlyInFile) return flag.file_key == setting && text_of(flag.target) == "true";
    return flag.name == setting && (flags.is_set(flag.name) || flags.is_set(flag.old_name));
  });
}

void say_no_effect(std::string_view setting, std::string_view reason, const Log& log) {
  log.warn("setting has no effect", {{"setting", setting}, {"reason", reason}});
}

// A member dials client ports only to join or to repair itself. --client-cert-file is then the
// default of --join-cert. etcd uses it for its JSON gateway, which here makes no connection.
void warn_of_unused_client_certificate(const Config& c, const Log& log) {
  const bool dials = c.join.is_given() || c.checks.auto_repair;
  if (dials && c.join.cert.empty()) return;
  const char* reason = dials ? "--join-cert overrides it." : "It needs --join or --auto-repair.";
  if (!c.client_tls.client_cert_file.empty()) say_no_effect("client-cert-file", reason, log);
  if (!c.client_tls.client_key_file.empty()) say_no_effect("client-key-file", reason, log);
}

void warn_of_incomplete(const FlagSet& flags, const Config& c, const Log& log) {
  const auto needs = [&](std::string_view setting, bool is_lacking, std::string_view other) {
    if (is_lacking) say_no_effect(setting, "It needs " + std::string{other} + ".", log);
  };
  // --trusted-ca-file is also the default of --join-cacert.
  const bool verifies_join =
      c.join.cacert.empty() && std::ranges::any_of(c.join.addresses, [](const std::string& url) {
        return url.starts_with("https://");
      });
  needs("trusted-ca-file",
        !c.client_tls.trusted_ca_file.empty() && !verifies_join &&
            std::ranges::none_of(c.listen.client_side_urls(), &Url::is_tls),
        "an https address in --listen-client-urls");
  for (const char* flag : {"backup-interval", "backup-keep"}) {
    needs(flag, flags.is_set(flag) && !c.backup.has_place(), "--backup-dir or --backup-url");
  }
  needs("backup-max-age", flags.is_set("backup-max-age") && c.backup.url.empty(), "--backup-url");
  needs("backup-spool-bytes",
        flags.is_set("backup-spool-bytes") && (c.backup.url.empty() || !c.backup.is_continuous),
        "--backup-url and --backup-continuous");
  needs("log-rotation-config-json",
        flags.is_set("log-rotation-config-json") && !c.log.enable_rotation,
        "--enable-log-rotation");
  needs("audit-log-reads", c.log.audits_reads && c.log.audit_output.empty(), "--audit-log");
  needs("discovery-srv-name", !c.discovery.srv_name.empty() && c.discovery.srv.empty(),
        "--discovery-srv");
  const bool is_v2 = !c.discovery.url.empty();
  const bool is_v3 = !c.discovery.endpoints.empty();
  needs("discovery-proxy", !c.discovery.proxy.empty() && !is_v2, "--discovery");
  for (const char* flag : {"discovery-dial-timeout", "discovery-keepalive-time",
                           "discovery-keepalive-timeout", "discovery-insecure-transport"}) {
    needs(flag, flags.is_set(flag) && !is_v3, "--discovery-endpoints");
  }
  for (const char* flag :
       {"discovery-request-timeout", "discovery-insecure-skip-tls-verify", "discovery-cert",
        "discovery-key", "discovery-cacert", "discovery-user", "discovery-password"}) {
    needs(flag, flags.is_set(flag) && !is_v2 && !is_v3, "--discovery-endpoints or --discovery");
  }
  const bool is_plain = c.discovery.url.starts_with("http://") && c.discovery.proxy.empty();
  for (const char* flag : {"discovery-cert", "discovery-key", "discovery-cacert"}) {
    needs(flag, flags.is_set(flag) && is_plain, "an https URL in --discovery");
  }
  const std::string& user = c.discovery.user;
  const bool has_password = !c.discovery.password.empty() || user.find(':') != std::string::npos;
  needs("discovery-user", is_v3 && !user.empty() && !has_password, "--discovery-password");
  needs("discovery-password", (is_v2 || is_v3) && user.empty() && has_password, "--discovery-user");
}

}  // namespace

std::span<const NoEffect> settings_without_effect() {
  return kNoEffect;
}

std::string_view why_without_effect(std::string_view setting) {
  const std::string word = ' ' + std::string{setting} + ' ';
  for (const NoEffect& row : kNoEffect) {
    if ((' ' + std::string{row.settings} + ' ').find(word) != std::string::npos) return row.reason;
  }
  return {};
}

bool is_without_effect(std::string_view setting) {
  return !why_without_effect(setting).empty();
}

void warn_of_no_effect(const FlagSet& flags, const Config& config, const Log& log) {
  for (const NoEffect& row : kNoEffect) {
    std::istringstream settings{std::string{row.settings}};
    for (std::string setting; settings >> setting;) {
      if (is_given(flags, config.features, setting)) say_no_effect(setting, row.reason, log);
    }
  }
  warn_of_incomplete(flags, config, log);
  warn_of_unused_client_certificate(config, log);
}

}  // namespace quorate::config
