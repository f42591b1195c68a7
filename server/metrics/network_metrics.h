// Traffic with clients and with other members. Names: etcd_network_<field>.
#pragma once

#include <string>

#include "server/metrics/registry.h"

namespace quorate::metrics {

// Member ids in labels are hexadecimal without padding.
struct Network {
  explicit Network(Registry& registry);

  // ---- Updated by the main thread (v3/). Nothing updates server_stream_failures.
  Counter client_grpc_received_bytes;      // .._total
  Counter client_grpc_sent_bytes;          // .._total
  Family<Counter> server_stream_failures;  // .._total: Type (receive, send), API

  // ---- Updated by the main thread (peer/).
  Family<Gauge> known_peers;               // Local, Remote
  Family<Gauge> active_peers;              // Local, Remote
  Family<Counter> disconnected_peers;      // .._total: Local, Remote
  Family<Counter> peer_sent_bytes;         // .._total: To
  Family<Counter> peer_received_bytes;     // .._total: From
  Family<Counter> peer_sent_failures;      // .._total: To
  Family<Counter> peer_received_failures;  // .._total: From
  Family<Histogram> peer_round_trip_time;  // .._seconds: To

  // Names: etcd_network_snapshot_<send or receive>_<field>. Label: To or From.
  struct Snapshots {
    Snapshots(Registry& registry, const std::string& verb, const std::string& label);

    Family<Counter> success;
    Family<Counter> failures;
    Family<Gauge> inflights;           // .._total
    Family<Histogram> total_duration;  // .._seconds
  };
  Snapshots snapshot_send;
  Snapshots snapshot_receive;
};

// How long sending to watchers takes. Names: etcd_debugging_server_watch_send_loop_<field>_seconds.
// Updated by the main thread before a scrape.
struct WatchSendLoop {
  explicit WatchSendLoop(Registry& registry);

  Histogram watch_stream_duration;
  Histogram watch_stream_duration_per_event;
  Histogram control_stream_duration;
  Histogram progress_duration;
};

}  // namespace quorate::metrics
