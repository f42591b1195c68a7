#include "server/metrics/server_metrics.h"

#include <algorithm>

namespace quorate::metrics {
namespace {

constexpr Buckets kFromTenthMs = Buckets::exponential(0.0001, 20);

constexpr std::size_t kVersionBytesMax = 32;

// "3.5.9", "3.6.0-alpha.0+x". False for a text that is too long or has other characters.
bool is_version(std::string_view text) {
  return !text.empty() && text.size() <= kVersionBytesMax &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                  c == '.' || c == '-' || c == '+' || c == '_';
         });
}

}  // namespace

Server::Server(Registry& r)
    : has_leader{r, "etcd_server_has_leader",
                 "1 while this member knows a leader. At 0, it serves no writes and no "
                 "linearizable reads."},
      is_leader{r, "etcd_server_is_leader", "1 on the leader, and 0 on all other members."},
      is_learner{r, "etcd_server_is_learner",
                 "1 on a learner, which does not vote, and 0 on a voter."},
      is_corrupt{
          r, "quorate_server_is_damaged",
          "Whether this member has found corruption in its files. 1 if it has, 0 otherwise."},
      unhealthy_voters{r, "quorate_server_unhealthy_voters",
                       "The number of voters that this member knows to be unhealthy."},
      last_term{r, "quorate_raft_last_term", "The term of the last entry in the Raft log."},
      last_index{r, "quorate_raft_last_index", "The index of the last entry in the Raft log."},
      direct_reads{r, "quorate_server_direct_reads_total",
                   "The number of range requests served directly by connection threads."},
      client_memory_bytes{r, "quorate_client_memory_bytes",
                          "The memory that this member holds for its clients."},
      connections_shed{r, "quorate_client_connections_shed_total",
                       "The number of client connections that were closed, or lost stalled "
                       "streams, to free memory."},
      leader_changes_seen{r, "etcd_server_leader_changes_seen_total",
                          "Times that this member has learned of a new leader. Frequent changes "
                          "point to a slow disk or network."},
      heartbeat_send_failures{r, "etcd_server_heartbeat_send_failures_total",
                              "Heartbeats that this leader sent over two intervals late. A rise "
                              "means that its process stalls."},
      proposals_committed{r, "etcd_server_proposals_committed_total",
                          "Index of the last Raft entry that this member knows to be committed. A "
                          "member that stays below the others lags."},
      proposals_applied{r, "etcd_server_proposals_applied_total",
                        "Index of the last Raft entry that this member has applied. Far below the "
                        "committed index, the member is overloaded."},
      proposals_pending{r, "etcd_server_proposals_pending",
                        "Writes of this member's clients that await their result. A high value "
                        "means overload, or no quorum."},
      proposals_failed{r, "etcd_server_proposals_failed_total",
                       "Writes that timed out or were dropped on their way through Raft, as during "
                       "an election or without a quorum."},
      slow_apply{r, "etcd_server_slow_apply_total",
                 "Batches of Raft entries that took over 100 ms to apply. A rise points to large "
                 "requests, or a lack of CPU."},
      slow_read_indexes{r, "etcd_server_slow_read_indexes_total",
                        "Times that a linearizable read had to ask the leader again. A rise points "
                        "to a slow leader or network."},
      read_indexes_failed{
          r, "etcd_server_read_indexes_failed_total",
          "Batches of linearizable reads that timed out, because no leader confirmed them."},
      snapshot_apply_in_progress{
          r, "etcd_server_snapshot_apply_in_progress_total",
          "1 while this member installs a snapshot from the leader, and 0 otherwise."},
      learner_promote_successes{r, "etcd_server_learner_promote_successes",
                                "Learners that this member has promoted as the leader."},
      learner_promote_failures{r,
                               "etcd_server_learner_promote_failures",
                               "Promotions that this member has refused as the leader, by reason. "
                               "Usually the learner still lags.",
                               {"Reason"}},
      quota_backend_bytes{r, "etcd_server_quota_backend_bytes",
                          "The quota in bytes, or a negative number without one. A store that "
                          "reaches it raises NOSPACE."},
      lease_expired{r, "etcd_debugging_server_lease_expired_total",
                    "Leases that this member found expired as the leader. A burst means that "
                    "clients could not renew them."},
      alarms{r,
             "etcd_debugging_server_alarms",
             "1 while the member server_id has the alarm alarm_type, which blocks writes, and 0 "
             "once it is cleared.",
             {"server_id", "alarm_type"}},
      auth_revision{r, "etcd_debugging_auth_revision",
                    "Revision of the users and roles. It rises with each change to them."},
      apply_duration{
          r,
          "etcd_server_apply_duration_seconds",
          "Seconds to apply one Raft entry, by operation. A slow entry delays all later ones.",
          {"version", "op", "success"},
          kFromTenthMs},
      range_duration{r,
                     "etcd_server_range_duration_seconds",
                     "Seconds to read one range from the store. Long times point to large ranges, "
                     "or reads from disk.",
                     {"success"},
                     kFromTenthMs},
      request_duration{
          r,
          "etcd_server_request_duration_seconds",
          "Seconds to serve one unary request, by method, including its wait for a quorum.",
          {"type", "success"},
          kFromOneMs},
      client_requests{
          r,
          "etcd_server_client_requests_total",
          "Calls and streams that clients have begun, by the API version that they name.",
          {"type", "client_api_version"}},
      health_success{r, "etcd_server_health_success",
                     "Requests to /health that found this member healthy."},
      health_failures{
          r, "etcd_server_health_failures",
          "Requests to /health that found a problem, such as an alarm or a missing leader."},
      healthcheck{
          r,
          "etcd_server_healthcheck",
          "1 if this check of /livez or /readyz passed when it last ran, and 0 if it failed.",
          {"type", "name"}},
      healthchecks{r,
                   "etcd_server_healthchecks_total",
                   "Runs of each check of /livez and /readyz, by result.",
                   {"type", "name", "status"}},
      connections_shed_lately{
          r, "quorate_client_connections_shed_lately",
          "Client connections shed to free memory; 0 again after ten minutes without any."},
      root_password_unused{
          r, "quorate_root_password_unused",
          "1 if a container has ETCD_ROOT_PASSWORD while authentication is disabled, 0 otherwise."},
      protection_ignored{
          r,
          "quorate_protection_ignored",
          "1 if this setting asks for a login, for certificates or for backups but has no effect, "
          "0 otherwise.",
          {"setting"}},
      peer_port_open{r,
                     "quorate_peer_port_open",
                     "1 if other machines reach the peer port without a certificate, despite "
                     "authentication or this setting.",
                     {"despite"}},
      audit_lines_lost{
          r, "quorate_audit_lines_lost_total",
          "Total number of audit log lines dropped because the output was full or slow."},
      certificate_expiry{r,
                         "quorate_certificate_expiry_timestamp_seconds",
                         "Earliest expiry time of the certificates in a file, in Unix seconds.",
                         {"file", "purpose"}},
      version{r,
              "etcd_server_version",
              "1 for the etcd version that this member reports.",
              {"server_version"}},
      go_version{r,
                 "etcd_server_go_version",
                 "Always 1. The label says that this server is not written in Go.",
                 {"server_go_version"}},
      id{r, "etcd_server_id", "1 for this member's ID, in hexadecimal.", {"server_id"}},
      cluster_id{r, "quorate_cluster_id", "1 for the ID of this member's cluster.", {"cluster_id"}},
      cluster_version{r,
                      "etcd_cluster_version",
                      "1 for the etcd version that all members speak, and 0 for earlier values.",
                      {"cluster_version"}},
      feature_enabled{r,
                      "etcd_server_feature_enabled",
                      "1 for each feature gate that is on, and 0 for the others.",
                      {"name", "stage"}},
      quorate_version{r,
                      "quorate_version",
                      "1 for the release of Quorate that this member runs.",
                      {"version"}} {}

void Server::count_request(RequestType type, std::string_view client_version) {
  if (client_version != recent_version_) {
    recent_version_ = client_version.substr(0, kVersionBytesMax + 1);
    recent_ = {};
  }
  Counter*& counter = recent_[static_cast<std::size_t>(type)];
  if (counter == nullptr) {
    const char* name = type == RequestType::unary ? "unary" : "stream";
    const std::string_view label = is_version(client_version) ? client_version : "unknown";
    counter = &client_requests.with({name, std::string{label}});
  }
  counter->add();
}

}  // namespace quorate::metrics
