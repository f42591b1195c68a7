#include "server/runtime/part_settings.h"

#include <algorithm>
#include <utility>

#include "common/version.h"
#include "server/config/machine.h"
#include "server/lease/lease_table.h"

namespace quorate {
namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

std::size_t reader_count(const config::Config& config) {
  const config::StorageConfig& storage = config.storage;
  if (storage.reader_threads > 0) return static_cast<std::size_t>(storage.reader_threads);
  // They mostly wait for the disk.
  return std::clamp<std::size_t>(std::size_t{2} * config.resources.cpus, 2, 8);
}

std::size_t learners_max(const config::ClusterConfig& cluster) {
  return static_cast<std::size_t>(std::max<std::int64_t>(0, cluster.max_learners));
}

// 0 means no limit, which we represent as a century.
milliseconds limit_of(std::chrono::nanoseconds time) {
  constexpr std::chrono::hours kCentury{24 * 365 * 100};
  return time.count() == 0 ? kCentury : duration_cast<milliseconds>(time);
}

// File descriptors reserved for the WAL, the backend and peers; connections never get them. etcd
// reserves the same number.
constexpr std::size_t kDescriptorsKept = 150;

}  // namespace

net::Limits connection_limits(const config::Config& config) {
  const config::ClientLimits& limits = config.limits;
  net::Limits out;
  // A write that waits for its turn may have sent one window: see WriteGate. A larger write needs
  // a second round trip, so the window is below HTTP/2's default only where memory is that short.
  const std::uint64_t window = limits.client_memory_bytes / 1024;
  out.stream_window_bytes = static_cast<std::uint32_t>(
      window < (64 << 10) ? 8 << 10 : std::min<std::uint64_t>(window, out.stream_window_bytes));
  // Linux buffers up to 4 MiB for each client that has stopped reading, and cgroup v2 charges that
  // to the server. So large a buffer also hides the progress of a slow client for seconds.
  const std::uint64_t memory = std::min(limits.client_memory_bytes, config.budgets.responses);
  if (memory < config::ClientLimits{}.client_memory_bytes) {
    out.socket_unsent_bytes =
        static_cast<int>(std::clamp<std::uint64_t>(memory / 2048, 16 << 10, 128 << 10));
  }
  // By default, 500 waiting uploads would put 64 MiB into the kernel.
  if (config.resources.memory_bytes < (256 << 20)) out.receive_buffer_bytes = 16 << 10;
  out.connections_max = config::file_descriptors_max() - kDescriptorsKept;
  out.handshake_timeout = limit_of(limits.handshake_timeout);
  out.header_timeout = limit_of(limits.header_timeout);
  out.body_timeout = limit_of(limits.body_timeout);
  out.response_timeout = limit_of(limits.response_timeout);
  out.wait_timeout = limit_of(limits.wait_timeout);
  out.streams_max = limits.max_concurrent_streams;
  out.ping_interval_min = duration_cast<milliseconds>(limits.keepalive_min_time);
  out.keepalive_interval = limit_of(limits.keepalive_interval);
  out.keepalive_timeout = limit_of(limits.keepalive_timeout);
  return out;
}

// The URLs to listen on add no name, because their hosts are addresses or localhost.
http::Policy http_policy(const config::Config& config, const Log& log) {
  http::Policy policy{.origins = config.http.cors,
                      .hosts = config.http.host_whitelist,
                      .own_hosts = {},
                      .has_gateway = config.http.enable_grpc_gateway,
                      .log = log};
  const config::ClusterConfig& cluster = config.cluster;
  for (const auto* const urls : {&cluster.advertise_client_urls, &cluster.advertise_peer_urls}) {
    for (const Url& url : *urls) {
      if (!url.is_unix()) policy.own_hosts.emplace_back(url.host_name());
    }
  }
  return policy;
}

std::size_t client_threads(const config::Config& config) {
  const config::ClientLimits& limits = config.limits;
  if (limits.client_threads >= 0) return static_cast<std::size_t>(limits.client_threads);
  return std::clamp(config.resources.cpus, 2u, 6u) - 2;
}

// A row of the backend holds at most a billion bytes (https://sqlite.org/limits.html). A larger
// request could be written to the WAL, but never applied.
std::size_t request_bytes_max(const config::ClientLimits& limits) {
  constexpr std::uint64_t kMost = 999'000'000;
  return std::min(limits.max_request_bytes, kMost);
}

replica::Config replica_config(const config::Config& config, const wal::Identity& identity) {
  replica::Config out;
  out.id = identity.member;
  out.cluster = identity.cluster;
  out.name = config.member.name;
  out.client_urls = url_texts(config.cluster.advertise_client_urls);
  out.api_version = cluster_version_of(kApiVersion);
  out.raft.id = identity.member;
  out.raft.election_ticks = static_cast<std::uint32_t>(config.raft.election_ticks());
  out.raft.pre_vote = config.raft.pre_vote;
  out.raft.has_failover = true;
  out.raft.inflight_bytes_max = config.budgets.inflight;
  out.raft.uncommitted_bytes_max = config.budgets.proposals;
  // The new member may be an etcd, and old entries may be of a version that it cannot apply.
  out.raft.sends_snapshot_to_empty = true;
  out.strict_reconfig_check = config.cluster.strict_reconfig_check;
  out.expects_promotion = config.join.is_given();
  out.is_read_replica = config.cluster.is_read_replica;
  out.learners_max = learners_max(config.cluster);
  const auto ticks_of = [&](std::chrono::nanoseconds time) {
    return static_cast<std::uint32_t>(time / config.raft.heartbeat_interval);
  };
  out.request_timeout_ticks = ticks_of(std::chrono::seconds{5} + 2 * config.raft.election_timeout);
  out.txn_rows_max = config.limits.client_memory_bytes / replica::kResponseRowBytesMin;
  out.marks_entries = config.backup.is_continuous;
  out.checks_history_at_start = config.features.enabled(config::Feature::initial_corrupt_check);
  out.hash_check_ticks = ticks_of(config.checks.compact_hash_check_time);
  out.corrupt_check_ticks = ticks_of(config.checks.corrupt_check_time);
  out.read_retry_ticks = std::max(1u, ticks_of(milliseconds{500}));
  out.request_bytes_max = request_bytes_max(config.limits);
  out.cache_bytes_max = config.storage.value_cache_bytes;
  out.unflushed_bytes_max = config.budgets.backlog;
  out.event_bytes_max = config.budgets.events;
  out.quota_bytes = config.storage.quota_backend_bytes;
  out.compacts_by_size = config.compaction.is_by_size;
  out.is_compaction_default = config.compaction.is_default;
  out.compaction_period = config.compaction.period;
  out.compaction_revisions = config.compaction.revisions;
  out.index_bytes_max = static_cast<std::int64_t>(config.budgets.index);
  out.election_timeout = duration_cast<milliseconds>(config.raft.election_timeout);
  out.lease_ttl_min = lease::shortest_ttl(
      out.election_timeout, duration_cast<milliseconds>(config.raft.heartbeat_interval));
  out.watch_progress_interval = config.http.watch_progress_notify_interval;
  out.catchup_entries = config.raft.snapshot_catchup_entries;
  return out;
}

datadir::Layout data_layout(const config::MemberConfig& member) {
  return {member.data_dir, member.wal_dir};
}

datadir::Settings data_settings(const config::Config& config) {
  return {.layout = data_layout(config.member),
          .wal_segment_bytes = config.storage.wal_segment_bytes,
          .syncs = !config.storage.unsafe_no_fsync,
          .is_left_alone = config.cluster.force_new_cluster,
          .readers = reader_count(config),
          .quota_bytes = config.storage.quota_backend_bytes,
          .name = config.member.name,
          .peer_urls = config.cluster.advertise_peer_urls,
          .v2_forbidden_by = config.http.forbids_v2_data() ? config.http.v2_deprecation : "",
          .initial_cluster = config.cluster.initial_cluster,
          .cluster_token = config.cluster.initial_cluster_token,
          .learners_max = learners_max(config.cluster),
          .has_join = config.join.is_given()};
}

void say_budgets(const config::Config& config, const Log& log) {
  const config::Budgets& budgets = config.budgets;
  log.info("memory budgets and threads",
           {{"usable-memory-bytes", config.resources.memory_bytes},
            {"usable-cpus", config.resources.cpus},
            {"client-memory-bytes", config.limits.client_memory_bytes},
            {"value-cache-bytes", config.storage.value_cache_bytes},
            {"wal-segment-bytes", config.storage.wal_segment_bytes},
            {"proposal-bytes", budgets.proposals},
            {"backlog-bytes", budgets.backlog},
            {"inflight-bytes", budgets.inflight},
            {"event-bytes", budgets.events},
            {"archive-bytes", budgets.archive},
            {"index-bytes", budgets.index},
            {"client-threads", client_threads(config)},
            {"reader-threads", reader_count(config)}});
}

}  // namespace quorate
