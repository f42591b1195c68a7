#include "server/config/flags/rules.h"

#include <algorithm>
#include <arpa/inet.h>
#include <type_traits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/pack/age_keys.h"
#include "common/s3/location.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "server/config/config_error.h"
#include "server/config/flags/flag.h"
#include "server/config/flags/join_settings.h"

namespace quorate::config {
namespace {

using namespace std::chrono_literals;

struct Rule {
  bool is_broken;
  std::string error;
};

template <class T>
Rule at_least(const char* flag, T value, std::type_identity_t<T> least) {
  return {value < least, fmt::format("--{} must be at least {} (set to {})", flag, text_of(&least),
                                     text_of(&value))};
}

template <class T>
Rule at_most(const char* flag, T value, std::type_identity_t<T> most) {
  return {value > most, fmt::format("--{} must be at most {} (set to {})", flag, text_of(&most),
                                    text_of(&value))};
}

Rule among(const char* flag, const std::string& value, const std::vector<std::string>& words) {
  return {std::ranges::count(words, value) == 0,
          fmt::format("--{} cannot be {}; write {} or {}", flag, go_quoted(value),
                      fmt::join(words.begin(), words.end() - 1, ", "), words.back())};
}

template <class T>
Rule readable(const char* flag, const Result<T>& value) {
  return {!value, value ? "" : fmt::format("--{}: {}", flag, value.error().message)};
}

// A host name may later resolve differently.
Rule can_listen(const char* flag, const std::vector<Url>& urls) {
  const auto named = std::ranges::find_if(urls, [](const Url& url) {
    const std::string host{url.host_name()};
    in6_addr address{};
    return !url.is_unix() && host != "localhost" &&
           inet_pton(AF_INET, host.c_str(), &address) != 1 &&
           inet_pton(AF_INET6, host.c_str(), &address) != 1;
  });
  if (named == urls.end()) return {};
  return {true, fmt::format("--{} needs an IP address or localhost in {}; write 0.0.0.0 to listen "
                            "on all addresses",
                            flag, named->text())};
}

Rule has_hosts(const char* flag, const std::vector<Url>& urls) {
  const auto bare = std::ranges::find_if(
      urls, [](const Url& url) { return !url.is_unix() && url.host_name().empty(); });
  if (bare == urls.end()) return {};
  return {true, fmt::format("--{} needs a host in {}; write the name or address at which others "
                            "reach this member",
                            flag, bare->text())};
}

std::vector<Rule> address_rules(const Config& c) {
  return {
      can_listen("listen-peer-urls", c.listen.peer_urls),
      can_listen("listen-client-urls", c.listen.client_urls),
      can_listen("listen-client-http-urls", c.listen.client_http_urls),
      can_listen("listen-metrics-urls", c.listen.metrics_urls),
      has_hosts("initial-advertise-peer-urls", c.cluster.advertise_peer_urls),
      has_hosts("advertise-client-urls", c.cluster.advertise_client_urls),
  };
}

std::vector<Rule> range_rules(const Config& c) {
  const auto tls = [](const char* flag, const std::string& name) {
    return name.empty() ? Rule{} : among(flag, name, {"TLS1.2", "TLS1.3"});
  };
  const std::int64_t samples = c.tracing.enable ? c.tracing.samples_per_million : 0;
  return {
      among("initial-cluster-state", c.cluster.initial_cluster_state, {"new", "existing"}),
      among("auto-compaction-mode", c.compaction.mode_name, {"periodic", "revision", "size"}),
      tls("tls-min-version", c.tls_policy.min_version_name),
      tls("tls-max-version", c.tls_policy.max_version_name),
      at_least("heartbeat-interval", c.raft.heartbeat_interval, 1ms),
      at_most("election-timeout", c.raft.election_timeout, 50s),
      at_least("compact-hash-check-time", c.checks.compact_hash_check_time, 1ns),
      at_most("client-threads", c.limits.client_threads, 256),
      at_most("reader-threads", c.storage.reader_threads, 256),
      at_least("distributed-tracing-sampling-rate", samples, 0),
      at_most("distributed-tracing-sampling-rate", samples, 1'000'000),
      at_least("backup-interval", c.backup.interval, 1s),
      at_least("backup-keep", c.backup.keep, 1),
      at_least("backup-max-age", c.backup.age_max, 0s),
      at_least("backup-spool-bytes", c.backup.spool_bytes, 1 << 20),
      c.backup.url.empty() ? Rule{} : readable("backup-url", s3::parse_location(c.backup.url)),
      readable("backup-recipients", pack::read_recipients(c.backup.recipients)),
  };
}

std::vector<Rule> conflict_rules(const Config& c) {
  const DiscoveryConfig& d = c.discovery;
  const bool unused_ways[] = {c.cluster.initial_cluster.empty(), d.url.empty(), d.endpoints.empty(),
                              d.srv.empty()};
  const bool is_tls13_only = c.tls_policy.min_version_name == "TLS1.3";
  return {
      {std::ranges::count(unused_ways, false) > 1,
       "keep only one of --initial-cluster, --discovery, --discovery-endpoints and "
       "--discovery-srv: each is a way to find the other members"},
      {d.token.empty() != d.endpoints.empty(),
       "--discovery-token and --discovery-endpoints need each other: set both, or neither"},
      {std::ranges::any_of(d.endpoints, [](const auto& each) { return trimmed(each).empty(); }),
       "--discovery-endpoints has an empty item: remove the extra comma"},
      {d.fallback == "proxy", "this server has no v2 proxy: write --discovery-fallback=exit"},
      {c.raft.heartbeat_interval > std::chrono::seconds{10},
       "--heartbeat-interval must be at most 10000, a fifth of the longest election timeout"},
      {c.raft.election_timeout < 5 * c.raft.heartbeat_interval,
       fmt::format("--election-timeout must span five heartbeats: raise it from {} to {}, or lower "
                   "--heartbeat-interval",
                   c.raft.election_timeout.count(), 5 * c.raft.heartbeat_interval.count())},
      {c.cluster.advertise_client_urls.empty(),
       "--listen-client-urls needs --advertise-client-urls: set that to the URL at which clients "
       "reach this member"},
      {c.http.enable_v2 && c.http.deprecates_v2(),
       fmt::format("--enable-v2 and --v2-deprecation={} are mutually exclusive: remove one",
                   c.http.v2_deprecation)},
      {c.backup.is_continuous && !c.backup.has_place(),
       "--backup-continuous needs --backup-dir or --backup-url to store the archive"},
      {s3::is_url(c.backup.dir), "--backup-dir takes a directory: use --backup-url for a bucket"},
      {!c.backup.recipients.empty() && c.backup.url.empty(),
       "--backup-recipients needs --backup-url: the files in --backup-dir are not encrypted"},
      {c.features.enabled(Feature::lease_checkpoint_persist) &&
           !c.features.enabled(Feature::lease_checkpoint),
       "LeaseCheckpointPersist needs another feature: add LeaseCheckpoint=true to --feature-gates"},
      {is_tls13_only && c.tls_policy.max_version_name == "TLS1.2",
       "--tls-min-version=TLS1.3 is above --tls-max-version=TLS1.2: remove one"},
      {is_tls13_only && !c.tls_policy.cipher_suites.empty(),
       "--cipher-suites applies only to TLS 1.2, which --tls-min-version=TLS1.3 disables: remove "
       "one"},
  };
}

void enforce(const std::vector<Rule>& rules) {
  const auto broken = std::ranges::find_if(rules, &Rule::is_broken);
  if (broken != rules.end()) refuse(broken->error);
}

TlsVersion tls_version(const std::string& name) {
  if (name.empty()) return TlsVersion::any;
  return name == "TLS1.2" ? TlsVersion::tls12 : TlsVersion::tls13;
}

}  // namespace

void check(Config& c, const Log& log) {
  enforce(address_rules(c));
  check_join(c);
  enforce(range_rules(c));
  enforce(conflict_rules(c));
  const bool is_new = c.cluster.initial_cluster_state == "new";
  c.cluster.state = is_new ? ClusterState::fresh : ClusterState::existing;
  c.tls_policy.min_version = tls_version(c.tls_policy.min_version_name);
  c.tls_policy.max_version = tls_version(c.tls_policy.max_version_name);
  if (c.member.name == "default") {
    log.warn("this member has the default name; give each member of a cluster its own --name",
             {{"name", c.member.name}});
  }
}

}  // namespace quorate::config
