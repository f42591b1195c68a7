#include "server/metrics/metrics.h"

namespace quorate::metrics {

GrpcProxy::GrpcProxy(Registry& r)
    : cache_hits{r, "etcd_grpc_proxy_cache_hits_total", "Always 0: this server has no gRPC proxy."},
      cache_keys{r, "etcd_grpc_proxy_cache_keys_total", "Always 0: this server has no gRPC proxy."},
      cache_misses{r, "etcd_grpc_proxy_cache_misses_total",
                   "Always 0: this server has no gRPC proxy."},
      events_coalescing{r, "etcd_grpc_proxy_events_coalescing_total",
                        "Always 0: this server has no gRPC proxy."},
      watchers_coalescing{r, "etcd_grpc_proxy_watchers_coalescing_total",
                          "Always 0: this server has no gRPC proxy."} {}

}  // namespace quorate::metrics
