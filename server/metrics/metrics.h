// All metrics. The server makes one Metrics and gives each component its part; there is no other
// way to reach a cell.
#pragma once

#include "server/metrics/grpc_metrics.h"
#include "server/metrics/network_metrics.h"
#include "server/metrics/process_metrics.h"
#include "server/metrics/registry.h"
#include "server/metrics/server_metrics.h"
#include "server/metrics/storage_metrics.h"

namespace quorate::metrics {

// Every etcd exports the metrics of its gRPC proxy. This server has no proxy, so they stay 0.
struct GrpcProxy {
  explicit GrpcProxy(Registry& registry);

  Gauge cache_hits;
  Gauge cache_keys;
  Gauge cache_misses;
  Counter events_coalescing;
  Gauge watchers_coalescing;
};

struct Metrics {
  explicit Metrics(Detail detail)
      : server{registry},
        disk{registry},
        snap{registry},
        backup{registry},
        mvcc{registry},
        lease{registry},
        v2_store{registry},
        network{registry},
        watch_send_loop{registry},
        grpc{registry, detail},
        grpc_proxy{registry} {
    add_process(registry);
  }

  Registry registry;
  Server server;
  Disk disk;
  Snap snap;
  Backup backup;
  Mvcc mvcc;
  Lease lease;
  Store v2_store;
  Network network;
  WatchSendLoop watch_send_loop;
  Grpc grpc;
  GrpcProxy grpc_proxy;
};

}  // namespace quorate::metrics
