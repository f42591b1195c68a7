// Settings for this member's identity, the forming of its cluster, and Raft.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "common/text/url.h"

namespace quorate::config {

struct MemberConfig {
  std::string name = "default";
  std::string data_dir;  // empty until load() has made it "<name>.etcd"
  std::string wal_dir;   // empty = member/wal in the data directory
  // No flag: machine_of() the settings, before load() has filled in the host's name or address.
  std::string configured_machine;
  bool is_data_dir_preset = false;  // no flag: only the container image has named the directory
};

enum class ClusterState : std::uint8_t { fresh, existing };  // "new" is a C++ keyword

// How the cluster is formed at the first start. A member that already has a WAL ignores these
// settings, except the advertised client URLs, the limits and --read-replica.
struct ClusterConfig {
  std::vector<Url> advertise_peer_urls;    // --initial-advertise-peer-urls
  std::vector<Url> advertise_client_urls;  // check() refuses an empty list
  std::string initial_cluster;             // "name=url,.."; empty with discovery
  std::string initial_cluster_state = "new";
  ClusterState state = ClusterState::fresh;  // from initial_cluster_state, by load()
  std::string initial_cluster_token = "etcd-cluster";
  bool strict_reconfig_check = true;
  std::int64_t max_learners = 1;
  bool is_read_replica = false;  // --read-replica
  bool force_new_cluster = false;
  bool awaits_restore = false;  // Bitnami's ETCD_START_FROM_SNAPSHOT
};

// The name and the advertised peer URLs. The backups tell a copy from its original by them.
[[nodiscard]] std::string machine_of(const MemberConfig& member, const ClusterConfig& cluster);

// Entering a cluster through its client URLs. A member that already has a WAL ignores these
// settings. With --join, ClusterConfig::initial_cluster is empty.
struct JoinConfig {
  std::vector<std::string> addresses;  // --join, as typed: a scheme and a port may be missing
  std::vector<Url> urls;               // from `addresses`, by load(); each has a port
  std::string user;                    // --join-user: "name" or "name:password"
  std::string password;                // --join-password
  std::string password_file;           // --join-password-file
  // --join-cacert, --join-cert, --join-key. The last two default to the member's own, by load().
  std::string cacert;
  std::string cert;
  std::string key;
  std::int64_t bootstrap_expect = 0;  // 0 = never found a cluster

  [[nodiscard]] bool is_given() const { return !addresses.empty(); }
};

// Finding the other members through a discovery service or DNS. At most one of endpoints, srv and
// url is set, and then ClusterConfig::initial_cluster is not.
struct DiscoveryConfig {
  std::string srv;       // --discovery-srv, a DNS domain
  std::string srv_name;  // --discovery-srv-name, a suffix of the service name
  std::string url;       // --discovery, the v2 protocol of etcd up to 3.6
  std::string proxy;     // --discovery-proxy, an HTTP proxy for `url`
  std::string fallback = "exit";

  std::vector<std::string> endpoints;  // --discovery-endpoints, of a v3 cluster
  std::string token;
  std::chrono::nanoseconds dial_timeout{std::chrono::seconds{2}};
  std::chrono::nanoseconds request_timeout{std::chrono::seconds{5}};
  std::chrono::nanoseconds keepalive_time{std::chrono::seconds{2}};
  std::chrono::nanoseconds keepalive_timeout{std::chrono::seconds{6}};
  bool insecure_transport = true;
  bool insecure_skip_tls_verify = false;
  std::string cert_file;  // --discovery-cert
  std::string key_file;   // --discovery-key
  std::string ca_file;    // --discovery-cacert
  std::string user;
  std::string password;
};

struct RaftConfig {
  std::chrono::milliseconds heartbeat_interval{100};
  std::chrono::milliseconds election_timeout{1000};  // at least 5 heartbeats, at most 50 s
  bool initial_election_tick_advance = true;
  bool pre_vote = true;
  std::uint64_t snapshot_count = 10'000;           // applied entries between raft snapshots
  std::uint64_t snapshot_catchup_entries = 5'000;  // of the log, kept for slow followers
  std::chrono::nanoseconds read_timeout{std::chrono::seconds{5}};   // --raft-read-timeout
  std::chrono::nanoseconds write_timeout{std::chrono::seconds{5}};  // --raft-write-timeout

  [[nodiscard]] std::uint64_t election_ticks() const {
    return static_cast<std::uint64_t>(election_timeout / heartbeat_interval);
  }
};

}  // namespace quorate::config
