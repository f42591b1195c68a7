#include "server/config/flags/join_settings.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/utf8.h"
#include "server/config/config_error.h"
#include "server/membership/reach.h"

namespace quorate::config {
namespace {

using membership::is_local;

constexpr std::string_view kClientPort = "2379";

bool is_address_of(int family, std::string_view host) {
  std::array<unsigned char, sizeof(in6_addr)> address;
  return inet_pton(family, std::string{host}.c_str(), address.data()) == 1;
}

bool is_wildcard(const Url& url) {
  return !url.is_unix() && (url.host_name() == "0.0.0.0" || url.host_name() == "::");
}

// A host name may stand for this machine.
bool is_remote_address(const Url& url) {
  return !is_local(url) && !is_wildcard(url) &&
         (is_address_of(AF_INET, url.host_name()) || is_address_of(AF_INET6, url.host_name()));
}

Url at_host(const Url& url, std::string_view host) {
  const bool is_v6 = host.find(':') != std::string_view::npos;
  const auto moved = Url::parse(fmt::format("{}://{}{}{}:{}", url.scheme(), is_v6 ? "[" : "", host,
                                            is_v6 ? "]" : "", url.port()));
  return moved ? *moved : url;
}

void sort_unique(std::vector<Url>& urls) {
  std::sort(urls.begin(), urls.end());
  urls.erase(std::unique(urls.begin(), urls.end()), urls.end());
}

// A host name may later resolve differently, so its port is opened on all addresses.
std::vector<Url> urls_to_listen_on(std::vector<Url> advertised) {
  for (Url& url : advertised) {
    const std::string_view host = url.host_name();
    const bool can_bind = url.is_unix() || host == "localhost" || is_address_of(AF_INET, host) ||
                          is_address_of(AF_INET6, host);
    if (!can_bind) url = at_host(url, "0.0.0.0");
  }
  sort_unique(advertised);
  return advertised;
}

// "http://10.0.0.2:2379,http://127.0.0.1:2379" advertises only the first.
std::vector<Url> urls_to_advertise(std::vector<Url> listened) {
  if (!std::ranges::all_of(listened, is_local)) std::erase_if(listened, is_local);
  return listened;
}

// Without a scheme, the others are taken to serve clients as this member does.
Url join_url(const std::string& address, const Config& c) {
  const bool has_tls = !c.join.cacert.empty() || !c.join.cert.empty() ||
                       std::ranges::any_of(c.cluster.advertise_client_urls, &Url::is_tls);
  if (address.find('@') != std::string::npos) {
    refuse("--join URLs must not contain credentials: use --join-user and --join-password-file");
  }
  std::string text = is_address_of(AF_INET6, address) ? '[' + address + ']' : address;
  const bool is_unix = text.starts_with("unix:") || text.starts_with("unixs:");
  if (!is_unix) {
    if (text.find("://") == std::string::npos) text.insert(0, has_tls ? "https://" : "http://");
    if (text.ends_with('/')) text.pop_back();
    const bool has_port = !text.ends_with(']') && text.rfind(':') > text.find("://");
    if (!has_port) text += fmt::format(":{}", kClientPort);
  }
  auto url = Url::parse(text);
  if (!url || (!is_unix && (url->host_name().empty() || url->port().empty()))) {
    refuse(
        fmt::format("invalid address {} in --join: write a member's client URL, such as "
                    "http://10.0.0.1:2379, or host:port",
                    go_quoted(address)));
  }
  return std::move(*url);
}

// A repair joins with the same login and certificate.
void refuse_without_join(const JoinConfig& join, bool repairs) {
  const std::pair<std::string_view, bool> settings[] = {
      {"--join-user", !join.user.empty()},
      {"--join-password", !join.password.empty()},
      {"--join-password-file", !join.password_file.empty()},
      {"--join-cacert", !join.cacert.empty()},
      {"--join-cert", !join.cert.empty()},
      {"--join-key", !join.key.empty()},
      {"--bootstrap-expect", join.bootstrap_expect != 0},
  };
  for (const auto& [flag, is_set] : settings) {
    if (!is_set || (repairs && flag != "--bootstrap-expect")) continue;
    refuse(fmt::format("{} needs --join, the client URLs of the members", flag));
  }
}

void refuse_other_ways(const Config& c) {
  const DiscoveryConfig& d = c.discovery;
  const std::pair<std::string_view, bool> ways[] = {
      {"--initial-cluster", !c.cluster.initial_cluster.empty()},
      {"--discovery-srv", !d.srv.empty()},
      {"--discovery-endpoints", !d.endpoints.empty()},
      {"--discovery", !d.url.empty()},
  };
  for (const auto& [flag, is_set] : ways) {
    if (!is_set) continue;
    refuse(fmt::format(
        "--join and {} are mutually exclusive ways to find the other members: remove one", flag));
  }
}

void check_login(const JoinConfig& join) {
  const int passwords = (join.user.find(':') == std::string::npos ? 0 : 1) +
                        (join.password.empty() ? 0 : 1) + (join.password_file.empty() ? 0 : 1);
  if (passwords > 1) {
    refuse(
        "the password for --join is given twice: use only one of --join-password-file, "
        "--join-password and --join-user=user:password");
  }
  if (passwords == 0 && !join.user.empty()) {
    refuse("--join-user needs a password: set --join-password-file");
  }
  if (passwords == 1 && join.user.empty()) {
    refuse("the password for --join needs a user: set --join-user=root");
  }
  if (join.cert.empty() != join.key.empty()) {
    refuse("--join-cert and --join-key must be set together");
  }
}

// ---- --bootstrap-expect

bool is_just(const std::vector<Url>& urls, std::string_view text) {
  return urls.size() == 1 && urls[0].text() == text;
}

// The container's image advertises `fallback` by default, though it listens on all addresses.
void advertise_host_name(const std::vector<Url>& listened, std::vector<Url>& advertised,
                         std::string_view fallback, const std::string& host_name) {
  if (is_just(advertised, fallback) && !listened.empty() && is_wildcard(listened[0])) {
    advertised = {listened[0]};
  }
  for (Url& url : advertised) {
    if (is_wildcard(url)) url = at_host(url, host_name);
  }
}

void check_bootstrap_expect(const Config& c) {
  const std::int64_t expected = c.join.bootstrap_expect;
  if (expected == 0) return;
  if (expected < 0) {
    refuse(fmt::format("--bootstrap-expect must be the number of members, such as 3 (set to {})",
                       expected));
  }
  if (c.cluster.initial_cluster_state == "existing") {
    refuse(
        "--bootstrap-expect may bootstrap a cluster, and --initial-cluster-state=existing forbids "
        "that: remove one");
  }
  if (c.cluster.is_read_replica) {
    refuse(
        "--bootstrap-expect may make this machine a voter, and --read-replica forbids that: remove "
        "one");
  }
  if (!is_utf8(c.member.name) || !is_utf8(c.cluster.initial_cluster_token)) {
    refuse("--bootstrap-expect needs --name and --initial-cluster-token in UTF-8");
  }
  if (is_just(c.cluster.advertise_peer_urls, "http://localhost:2380") &&
      !std::ranges::all_of(c.join.urls, is_local)) {
    refuse(
        "the machines in --join cannot reach this one at localhost: set "
        "--listen-peer-urls=http://0.0.0.0:2380 and --listen-client-urls=http://0.0.0.0:2379");
  }
}

}  // namespace

void use_host_name(Config& c, const std::string& host_name) {
  if (c.join.bootstrap_expect <= 0 || host_name.empty() || host_name == "localhost") return;
  if (c.member.name == MemberConfig{}.name) c.member.name = host_name;
  advertise_host_name(c.listen.peer_urls, c.cluster.advertise_peer_urls, "http://localhost:2380",
                      host_name);
  advertise_host_name(c.listen.client_urls, c.cluster.advertise_client_urls,
                      "http://localhost:2379", host_name);
}

void derive_join_addresses(Config& c, const FlagSet& flags) {
  std::erase(c.join.addresses, "");
  if (!c.join.is_given()) return;
  const auto derive = [&](std::vector<Url>& listened, std::string_view listen_flag,
                          std::vector<Url>& advertised, std::string_view advertise_flag) {
    if (flags.is_set(listen_flag) == flags.is_set(advertise_flag)) return;
    if (flags.is_set(listen_flag)) {
      advertised = urls_to_advertise(listened);
    } else {
      listened = urls_to_listen_on(advertised);
    }
  };
  derive(c.listen.peer_urls, "listen-peer-urls", c.cluster.advertise_peer_urls,
         "initial-advertise-peer-urls");
  derive(c.listen.client_urls, "listen-client-urls", c.cluster.advertise_client_urls,
         "advertise-client-urls");
}

void check_join(Config& c) {
  if (!c.join.is_given()) {
    refuse_without_join(c.join, c.checks.auto_repair);
    return check_login(c.join);
  }
  refuse_other_ways(c);
  check_login(c.join);
  c.join.urls.clear();
  for (const std::string& address : c.join.addresses) {
    Url url = join_url(address, c);
    if (std::ranges::count(c.join.urls, url) == 0) c.join.urls.push_back(std::move(url));
  }
  check_bootstrap_expect(c);
}

void fill_join_defaults(Config& c, const Result<std::string>& default_host) {
  for (auto* urls : {&c.cluster.advertise_peer_urls, &c.cluster.advertise_client_urls}) {
    if (!c.join.is_given()) break;  // the rest also serves a repair
    for (Url& url : *urls) {
      if (default_host && is_wildcard(url)) url = at_host(url, *default_host);
    }
    sort_unique(*urls);
  }
  const TlsConfig& own = c.client_tls;
  if (!c.join.cert.empty()) return;
  const bool has_second = !own.client_cert_file.empty();
  // Members that demand no certificate may refuse one that they cannot verify.
  if (!has_second && own.trusted_ca_file.empty() && !own.client_cert_auth) return;
  c.join.cert = has_second ? own.client_cert_file : own.cert_file;
  c.join.key = has_second ? own.client_key_file : own.key_file;
}

bool has_explicit_peer_urls(const Config& c) {
  const std::vector<Url>& urls = c.cluster.advertise_peer_urls;
  return !is_just(urls, "http://localhost:2380") && std::ranges::none_of(urls, is_wildcard) &&
         c.member.configured_machine.ends_with(' ' + join_commas(url_texts(urls)));
}

void check_first_join(const Config& c) {
  if (c.cluster.force_new_cluster) {
    refuse(
        fmt::format("--force-new-cluster needs a member's data, and {} holds none. Check "
                    "--data-dir, or remove --force-new-cluster to --join",
                    c.member.data_dir));
  }
  if (c.member.name == "default" || c.member.name.empty()) {
    refuse("--join needs --name: the name distinguishes a new machine from one that lost its disk");
  }
  const auto check_reachable = [](const std::vector<Url>& urls, std::string_view flag) {
    const auto wildcard = std::ranges::find_if(urls, is_wildcard);
    if (wildcard == urls.end()) return;
    refuse(fmt::format("this member is unreachable at {}: set {} to an address of this machine",
                       wildcard->text(), flag));
  };
  check_reachable(c.cluster.advertise_peer_urls, "--initial-advertise-peer-urls");
  check_reachable(c.cluster.advertise_client_urls, "--advertise-client-urls");
  const std::vector<Url>& own = c.cluster.advertise_peer_urls;
  if (std::ranges::all_of(own, is_local) && std::ranges::all_of(c.join.urls, is_remote_address)) {
    refuse(
        fmt::format("the cluster at {} could never reach this machine at {}. Set "
                    "--listen-peer-urls to this machine's address",
                    c.join.urls.front().text(), own.front().text()));
  }
}

}  // namespace quorate::config
