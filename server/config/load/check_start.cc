#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <optional>
#include <string_view>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/typed_time.h"
#include "server/config/config_error.h"
#include "server/config/flags/flag.h"
#include "server/config/flags/whole_number.h"
#include "server/config/load/check.h"

namespace quorate::config {
namespace {

// --cipher-suites takes the names of Go's crypto/tls, which are IANA's.
bool is_cipher_suite(std::string_view name) {
  static constexpr std::array<std::string_view, 27> kNames{
      "TLS_AES_128_GCM_SHA256",
      "TLS_AES_256_GCM_SHA384",
      "TLS_CHACHA20_POLY1305_SHA256",
      "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
      "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
      "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
      "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
      "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
      "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
      "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
      "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
      "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
      "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
      // The last two under the names they had before they were registered.
      "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
      "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
      // Insecure ones: known by name, whether or not a connection can still use them.
      "TLS_RSA_WITH_RC4_128_SHA",
      "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
      "TLS_RSA_WITH_AES_128_CBC_SHA",
      "TLS_RSA_WITH_AES_256_CBC_SHA",
      "TLS_RSA_WITH_AES_128_CBC_SHA256",
      "TLS_RSA_WITH_AES_128_GCM_SHA256",
      "TLS_RSA_WITH_AES_256_GCM_SHA384",
      "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
      "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
      "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
      "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
      "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
  };
  return std::find(kNames.begin(), kNames.end(), name) != kNames.end();
}

bool can_serve_tls(const TlsConfig& tls) {
  return tls.has_certificate() || tls.auto_tls;
}

// `side` begins the names of the flags: "--" or "--peer-".
void check_pair(const TlsConfig& tls, std::string_view side) {
  if (tls.has_certificate() && (tls.cert_file.empty() || tls.key_file.empty())) {
    refuse(fmt::format("{0}cert-file and {0}key-file need each other: set both", side));
  }
  if (tls.client_cert_file.empty() != tls.client_key_file.empty()) {
    refuse(
        fmt::format("{0}client-cert-file and {0}client-key-file need each other: set both", side));
  }
  if (!tls.allowed_cns.empty() && !tls.allowed_hostnames.empty()) {
    refuse(fmt::format(
        "certificates can be allowed by CN or by host name, not both: remove {} or {}",
        side == "--" ? "client-transport-security/allowed-cn" : "--peer-cert-allowed-cn",
        side == "--" ? "--client-cert-allowed-hostname" : "--peer-cert-allowed-hostname"));
  }
}

[[noreturn]] void refuse_without_certificate(const Url& url, std::string_view side) {
  refuse(fmt::format("{1} needs a certificate: set {0}cert-file and {0}key-file, or {0}auto-tls",
                     side, url.text()));
}

// A plain address beside certificates is allowed, and often a mistake.
void warn_of_plain(const Url& url, const TlsConfig& tls, std::string_view field,
                   std::string_view side, const Log& log) {
  if (can_serve_tls(tls)) {
    log.warn("this URL has no TLS, although there is a certificate; write https to use it",
             {{field, url.text()}});
  }
  if (tls.client_cert_auth) {
    log.warn(fmt::format("this URL has no TLS, so {}client-cert-auth does not protect it", side),
             {{field, url.text()}});
  }
}

bool has_tls(const std::vector<Url>& urls) {
  return std::any_of(urls.begin(), urls.end(), [](const Url& url) { return url.is_tls(); });
}

// A member presents its certificate when it dials a peer, even if it listens on http. So the peer
// files, unlike the client files, must always be readable.
void check_peer_files(const TlsConfig& tls) {
  for (const std::string& file : {tls.cert_file, tls.key_file, tls.client_cert_file,
                                  tls.client_key_file, tls.trusted_ca_file}) {
    if (file.empty() || ::access(file.c_str(), R_OK) == 0) continue;
    refuse(fmt::format("open {}: {}", file, go_errno(errno)));
  }
}

void check_peer_listeners(const Config& c, const Log& log) {
  if (c.peer_tls.has_certificate()) check_pair(c.peer_tls, "--peer-");
  check_peer_files(c.peer_tls);
  if (c.peer_tls.auto_tls && c.peer_tls.has_certificate()) {
    log.warn("--peer-auto-tls has no effect beside --peer-cert-file");
  }
  for (const Url& url : c.listen.peer_urls) {
    if (!url.is_tls()) {
      warn_of_plain(url, c.peer_tls, "peer-url", "--peer-", log);
    } else if (!can_serve_tls(c.peer_tls)) {
      refuse_without_certificate(url, "--peer-");
    }
  }
}

void check_client_listeners(const Config& c, const Log& log) {
  if (c.client_tls.has_certificate() && has_tls(c.listen.client_side_urls())) {
    check_pair(c.client_tls, "--");
  }
  if (c.client_tls.auto_tls && c.client_tls.has_certificate()) {
    log.warn("--auto-tls has no effect beside --cert-file");
  }
  std::vector<Url> all = c.listen.client_urls;
  all.insert(all.end(), c.listen.client_http_urls.begin(), c.listen.client_http_urls.end());
  for (const Url& url : all) {
    if (!url.is_tls()) {
      warn_of_plain(url, c.client_tls, "client-url", "--", log);
    } else if (!can_serve_tls(c.client_tls)) {
      refuse_without_certificate(url, "--");
    }
  }
  const auto& grpc = c.listen.client_urls;
  for (const Url& url : c.listen.client_http_urls) {
    const bool is_taken = std::any_of(grpc.begin(), grpc.end(), [&](const Url& other) {
      return other.socket_path() == url.socket_path();
    });
    if (is_taken) {
      refuse(fmt::format(
          "--listen-client-urls already has {}; give --listen-client-http-urls another port",
          url.text()));
    }
  }
}

// Returns the first setting that restricts certificates although the server demands none, or an
// empty string. `side` is "client" or "peer".
std::string idle_rule(const TlsConfig& tls, const std::string& side) {
  if (tls.client_cert_auth || !tls.trusted_ca_file.empty()) return {};
  const auto has_name = [](const std::vector<std::string>& names) {
    return std::ranges::any_of(names, [](const std::string& name) { return !name.empty(); });
  };
  if (!tls.crl_file.empty()) return "--" + side + "-crl-file";
  if (has_name(tls.allowed_hostnames)) return "--" + side + "-cert-allowed-hostname";
  if (!has_name(tls.allowed_cns)) return {};
  return side == "peer" ? "--peer-cert-allowed-cn" : "client-transport-security/allowed-cn";
}

[[noreturn]] void refuse_idle_rule(const std::string& rule, std::string_view ca_flag) {
  refuse(
      fmt::format("{0} would reject no connections, because the server does not verify "
                  "certificates without a CA. Set {1}, or remove {0}",
                  rule, ca_flag));
}

// etcd starts with such settings and lets everybody in.
void enforce_certificate_rules(Config& c, const Log& log) {
  if (const auto rule = idle_rule(c.client_tls, "client"); !rule.empty()) {
    refuse_idle_rule(rule, "--trusted-ca-file");
  }
  const auto rule = idle_rule(c.peer_tls, "peer");
  if (rule.empty()) return;
  if (!c.peer_tls.has_certificate() || !has_tls(c.listen.peer_urls)) {
    refuse_idle_rule(rule, "--peer-trusted-ca-file");
  }
  // These members already verify each other against the system's CAs when they dial, so the same
  // certificates pass on incoming connections. No setting asks to match them against addresses.
  c.peer_tls.client_cert_auth = true;
  c.peer_tls.skip_client_san_verification = true;
  log.warn("without --peer-trusted-ca-file, members need a certificate signed by a system CA",
           {{"setting", rule}});
}

void check_metrics_listeners(const Config& c) {
  for (const Url& url : c.listen.metrics_urls) {
    if (!url.is_tls() || can_serve_tls(c.client_tls)) continue;
    refuse_without_certificate(url, "--");
  }
}

void warn_of_large_requests(const ClientLimits& limits, const Log& log) {
  constexpr std::uint64_t kRecommendedMax = std::uint64_t{10} << 20;
  if (limits.max_request_bytes <= kRecommendedMax) return;
  log.warn("exceeded recommended request limit", {{"max-request-bytes", limits.max_request_bytes},
                                                  {"recommended-request-bytes", kRecommendedMax}});
}

void check_cipher_suites(const TlsPolicy& policy) {
  for (const std::string& name : policy.cipher_suites) {
    if (!is_cipher_suite(name))
      refuse("--cipher-suites has the unknown name " + go_quoted(name) +
             "; write IANA's names, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
  }
}

// Parses a plain number of hours or revisions, such as "8", like strconv.Atoi. Returns nothing for
// any other text, or a negative number.
std::optional<std::int64_t> bare_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  const bool is_number = error == std::errc{} && stop == end && number >= 0;
  return is_number ? std::optional{number} : std::nullopt;
}

std::chrono::nanoseconds retention_duration(const std::string& text) {
  const auto duration = parse_duration(text);
  if (!duration) {
    refuse(fmt::format("--auto-compaction-retention cannot be {}; write a whole number, or {}",
                       go_quoted(text), kDurationForms));
  }
  if (duration->count() < 0) {
    refuse(fmt::format("--auto-compaction-retention must not be negative (set to {})", text));
  }
  return *duration;
}

void read_retention(CompactionConfig& compaction, const Log& log) {
  const std::string text =
      compaction.retention.empty() ? "0" : without_exponent(compaction.retention);
  const auto number = bare_number(text);
  compaction.is_by_size = compaction.mode_name == "size";
  if (compaction.mode_name != "revision") {
    compaction.period = retention_duration(number ? fmt::format("{}h", *number) : text);
    if (compaction.period.count() > 0) compaction.mode = CompactionMode::periodic;
    return;
  }
  if (number) {
    compaction.revisions = *number;
  } else {  // etcd uses the duration's nanoseconds as the number of revisions
    compaction.revisions = retention_duration(text).count();
    log.warn(
        "--auto-compaction-retention is a duration, but --auto-compaction-mode counts "
        "revisions",
        {{"auto-compaction-retention", text}, {"revisions", compaction.revisions}});
  }
  if (compaction.revisions > 0) compaction.mode = CompactionMode::revision;
}

}  // namespace

void check_start(Config& c, const Log& log) {
  check_cipher_suites(c.tls_policy);
  check_peer_listeners(c, log);
  check_client_listeners(c, log);
  check_metrics_listeners(c);
  enforce_certificate_rules(c, log);
  read_retention(c.compaction, log);
  warn_of_large_requests(c.limits, log);
}

}  // namespace quorate::config
