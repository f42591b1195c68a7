#include "server/metrics/network_metrics.h"

namespace quorate::metrics {
namespace {
constexpr Buckets kSnapshots = Buckets::exponential(0.1, 10);
}  // namespace

Network::Network(Registry& r)
    : client_grpc_received_bytes{r, "etcd_network_client_grpc_received_bytes_total",
                                 "Bytes of gRPC requests from clients."},
      client_grpc_sent_bytes{r, "etcd_network_client_grpc_sent_bytes_total",
                             "Bytes of gRPC responses to clients, including watch events."},
      server_stream_failures{r,
                             "etcd_network_server_stream_failures_total",
                             "Has no series. It exists for etcd's dashboards.",
                             {"Type", "API"}},
      known_peers{
          r,
          "etcd_network_known_peers",
          "1 while the member Remote is in this member's list of peers, and 0 after its removal.",
          {"Local", "Remote"}},
      active_peers{
          r,
          "etcd_network_active_peers",
          "1 while this member reaches the member Remote. At 0, that member is down or cut off.",
          {"Local", "Remote"}},
      disconnected_peers{r,
                         "etcd_network_disconnected_peers_total",
                         "Times that this member lost contact with the member Remote. A steady "
                         "rise points to the network.",
                         {"Local", "Remote"}},
      peer_sent_bytes{r,
                      "etcd_network_peer_sent_bytes_total",
                      "Bytes of Raft messages for the member To.",
                      {"To"}},
      peer_received_bytes{r,
                          "etcd_network_peer_received_bytes_total",
                          "Bytes of Raft messages from the member From.",
                          {"From"}},
      peer_sent_failures{r,
                         "etcd_network_peer_sent_failures_total",
                         "Times that Raft messages for the member To were lost. It rises while "
                         "that member is unreachable.",
                         {"To"}},
      peer_received_failures{r,
                             "etcd_network_peer_received_failures_total",
                             "Streams from the member From that broke, as they do when it restarts "
                             "or the network fails.",
                             {"From"}},
      peer_round_trip_time{r,
                           "etcd_network_peer_round_trip_time_seconds",
                           "Seconds that the member To took to respond to a probe. Times near "
                           "--heartbeat-interval risk elections.",
                           {"To"},
                           Buckets::exponential(0.0001, 16)},
      snapshot_send{r, "send", "To"},
      snapshot_receive{r, "receive", "From"} {}

Network::Snapshots::Snapshots(Registry& r, const std::string& verb, const std::string& label)
    : success{r,
              "etcd_network_snapshot_" + verb + "_success",
              "Snapshot " + verb +
                  "s between this member and a peer that succeeded. Frequent ones mean that a "
                  "follower keeps falling behind.",
              {label}},
      failures{r,
               "etcd_network_snapshot_" + verb + "_failures",
               "Snapshot " + verb +
                   "s between this member and a peer that failed. The follower stays behind until "
                   "one succeeds.",
               {label}},
      inflights{r,
                "etcd_network_snapshot_" + verb + "_inflights_total",
                "Snapshot " + verb + "s between this member and a peer that are in progress.",
                {label}},
      total_duration{r,
                     "etcd_network_snapshot_" + verb + "_total_duration_seconds",
                     "Seconds for one snapshot " + verb + " between this member and a peer.",
                     {label},
                     kSnapshots} {}

WatchSendLoop::WatchSendLoop(Registry& r)
    : watch_stream_duration{r,
                            "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
                            "Seconds spent sending one batch of events to watchers. Other requests "
                            "wait meanwhile.",
                            kFromOneMs},
      watch_stream_duration_per_event{
          r, "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
          "Seconds spent sending one batch of events to watchers, divided by its events.",
          kFromOneMs},
      control_stream_duration{
          r, "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
          "Seconds spent on one request of a watch stream, such as creating a watch.", kFromOneMs},
      progress_duration{r, "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
                        "Seconds spent sending progress notifications to watchers.", kFromOneMs} {}

}  // namespace quorate::metrics
