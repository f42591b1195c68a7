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
                 "Whether or not a leader exists. 1 is existence, 0 is not."},
      is_leader{r, "etcd_server_is_leader",
                "Whether or not this member is a leader. 1 if is, 0 otherwise."},
      is_learner{r, "etcd_server_is_learner",
                 "Whether or not this member is a learner. 1 if is, 0 otherwise."},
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
                          "The number of leader changes seen."},
      heartbeat_send_failures{r, "etcd_server_heartbeat_send_failures_total",
                              "The total number of leader heartbeat send failures (likely "
                              "overloaded from slow disk)."},
      proposals_committed{r, "etcd_server_proposals_committed_total",
                          "The total number of consensus proposals committed."},
      proposals_applied{r, "etcd_server_proposals_applied_total",
                        "The total number of consensus proposals applied."},
      proposals_pending{r, "etcd_server_proposals_pending",
                        "The current number of pending proposals to commit."},
      proposals_failed{r, "etcd_server_proposals_failed_total",
                       "The total number of failed proposals seen."},
      slow_apply{r, "etcd_server_slow_apply_total",
                 "The total number of slow apply requests (likely overloaded from slow disk)."},
      slow_read_indexes{r, "etcd_server_slow_read_indexes_total",
                        "The total number of pending read indexes not in sync with leader's or "
                        "timed out read index requests."},
      read_indexes_failed{r, "etcd_server_read_indexes_failed_total",
                          "The total number of failed read indexes seen."},
      snapshot_apply_in_progress{r, "etcd_server_snapshot_apply_in_progress_total",
                                 "1 if the server is applying the incoming snapshot. 0 if none."},
      learner_promote_successes{r, "etcd_server_learner_promote_successes",
                                "The total number of successful learner promotions while this "
                                "member is leader."},
      learner_promote_failures{r,
                               "etcd_server_learner_promote_failures",
                               "The total number of failed learner promotions (likely learner not "
                               "ready) while this member is leader.",
                               {"Reason"}},
      quota_backend_bytes{r, "etcd_server_quota_backend_bytes",
                          "Current backend storage quota size in bytes."},
      lease_expired{r, "etcd_debugging_server_lease_expired_total",
                    "The total number of expired leases."},
      alarms{r,
             "etcd_debugging_server_alarms",
             "Alarms for every member in cluster. 1 for 'server_id' label with current ID. 2 for "
             "'alarm_type' label with type of this alarm",
             {"server_id", "alarm_type"}},
      auth_revision{r, "etcd_debugging_auth_revision", "The current revision of auth store."},
      apply_duration{r,
                     "etcd_server_apply_duration_seconds",
                     "The latency distributions of v2 apply called by backend.",
                     {"version", "op", "success"},
                     kFromTenthMs},
      range_duration{r,
                     "etcd_server_range_duration_seconds",
                     "The latency distributions of txn.Range",
                     {"success"},
                     kFromTenthMs},
      request_duration{r,
                       "etcd_server_request_duration_seconds",
                       "Response latency distribution in seconds for each type.",
                       {"type", "success"},
                       kFromOneMs},
      client_requests{r,
                      "etcd_server_client_requests_total",
                      "The total number of client requests per client version.",
                      {"type", "client_api_version"}},
      health_success{r, "etcd_server_health_success",
                     "The total number of successful health checks"},
      health_failures{r, "etcd_server_health_failures", "The total number of failed health checks"},
      healthcheck{r,
                  "etcd_server_healthcheck",
                  "The result of each kind of healthcheck.",
                  {"type", "name"}},
      healthchecks{r,
                   "etcd_server_healthchecks_total",
                   "The total number of each kind of healthcheck.",
                   {"type", "name", "status"}},
      connections_shed_lately{
          r, "quorate_client_connections_shed_lately",
          "Client connections shed to free memory; 0 again after ten minutes without any."},
      root_password_unused{
          r, "quorate_root_password_unused",
          "1 if a container has ETCD_ROOT_PASSWORD while authentication is disabled, 0 otherwise."},
      audit_lines_lost{
          r, "quorate_audit_lines_lost_total",
          "Total number of audit log lines dropped because the output was full or slow."},
      certificate_expiry{r,
                         "quorate_certificate_expiry_timestamp_seconds",
                         "Earliest expiry time of the certificates in a file, in Unix seconds.",
                         {"file", "purpose"}},
      version{r,
              "etcd_server_version",
              "Which version is running. 1 for 'server_version' label with current version.",
              {"server_version"}},
      go_version{r,
                 "etcd_server_go_version",
                 "Which Go version server is running with. 1 for 'server_go_version' label with "
                 "current version.",
                 {"server_go_version"}},
      id{r,
         "etcd_server_id",
         "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
         {"server_id"}},
      cluster_id{r, "quorate_cluster_id", "1 for the ID of this member's cluster.", {"cluster_id"}},
      cluster_version{r,
                      "etcd_cluster_version",
                      "Which version is running. 1 for 'cluster_version' label with current "
                      "cluster version",
                      {"cluster_version"}},
      feature_enabled{r,
                      "etcd_server_feature_enabled",
                      "Whether or not a feature is enabled. 1 is enabled, 0 is not.",
                      {"name", "stage"}},
      quorate_version{
          r,
          "quorate_version",
          "Which release of Quorate is running. 1 for 'version' label with current release.",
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
