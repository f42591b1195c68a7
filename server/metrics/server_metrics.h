// The metrics of the member: consensus, requests, alarms, health.
// Names: etcd_server_<field>, unless a comment gives another.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "server/metrics/registry.h"

namespace quorate::metrics {

enum class RequestType : std::uint8_t { unary, stream };

struct Server {
  explicit Server(Registry& registry);

  // ---- Updated by the main thread (replica).
  Gauge has_leader;  // 0 or 1, as is_leader, is_learner
  Gauge is_leader;
  Gauge is_learner;
  Gauge is_corrupt;                 // quorate_server_is_damaged: 0 or 1
  Gauge unhealthy_voters;           // quorate_server_unhealthy_voters
  Gauge last_term;                  // quorate_raft_last_term
  Gauge last_index;                 // quorate_raft_last_index
  Counter direct_reads;             // quorate_server_direct_reads_total
  Gauge client_memory_bytes;        // quorate_client_memory_bytes
  Counter connections_shed;         // quorate_client_connections_shed_total
  Counter leader_changes_seen;      // .._total
  Counter heartbeat_send_failures;  // .._total
  Gauge proposals_committed;        // .._total: the log's commit index, hence a gauge
  Gauge proposals_applied;          // .._total
  Gauge proposals_pending;
  Counter proposals_failed;          // .._total
  Counter slow_apply;                // .._total
  Counter slow_read_indexes;         // .._total
  Counter read_indexes_failed;       // .._total
  Gauge snapshot_apply_in_progress;  // .._total, 0 or 1
  Counter learner_promote_successes;
  Family<Counter> learner_promote_failures;  // Reason
  Gauge quota_backend_bytes;                 // the quota itself; -1 = none
  Counter lease_expired;                     // etcd_debugging_server_lease_expired_total
  Family<Gauge> alarms;                      // etcd_debugging_server_alarms: server_id, alarm_type
  Gauge auth_revision;                       // etcd_debugging_auth_revision
  Family<Histogram> apply_duration;    // .._seconds: version (v2, v3), op, success (true, false)
  Family<Histogram> range_duration;    // .._seconds: success
  Family<Histogram> request_duration;  // .._seconds: type (Put, Txn, ..), success

  // ---- Updated by the main thread (API and health handlers).
  Family<Counter> client_requests;  // .._total: type (unary, stream), client_api_version
  Counter health_success;
  Counter health_failures;
  Family<Gauge> healthcheck;     // type, name
  Family<Counter> healthchecks;  // .._total: type, name, status

  // ---- Updated by the main thread (wiring).
  Gauge connections_shed_lately;     // quorate_client_connections_shed_lately
  Gauge root_password_unused;        // quorate_root_password_unused
  Family<Gauge> protection_ignored;  // quorate_protection_ignored: setting
  Family<Gauge> peer_port_open;      // quorate_peer_port_open: despite
  Counter audit_lines_lost;          // quorate_audit_lines_lost_total
  Family<Gauge> certificate_expiry;  // quorate_certificate_expiry_timestamp_seconds: file, purpose

  // ---- Set by the main thread. The value is 1; the label has the information.
  Family<Gauge> version;          // server_version
  Family<Gauge> go_version;       // server_go_version
  Family<Gauge> id;               // server_id, hexadecimal
  Family<Gauge> cluster_id;       // quorate_cluster_id: cluster_id, hexadecimal
  Family<Gauge> cluster_version;  // etcd_cluster_version: cluster_version; earlier ones are 0
  Family<Gauge> feature_enabled;  // name, stage
  Family<Gauge> quorate_version;  // quorate_version: version; etcd has none

  // `client_version` comes from the client, so it may be any text. Thread: main.
  void count_request(RequestType type, std::string_view client_version);

 private:
  // Caches the counters for the last client version, because most clients have the same version.
  std::string recent_version_;
  std::array<Counter*, 2> recent_{};  // by type; null = not looked up yet
};

}  // namespace quorate::metrics
