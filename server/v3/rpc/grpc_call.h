// gRPC on the server's side (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md).
#pragma once

#include <chrono>
#include <cstddef>

#include "common/etcd_error.h"
#include "server/net/http.h"
#include "server/v3/rpc/method.h"

namespace quorate::metrics {
struct Metrics;
}

namespace quorate::v3 {

struct Services;

// The state that all calls share. Outlives the calls.
struct GrpcContext {
  Services& services;
  const MethodTable& methods;
  metrics::Metrics& metrics;
  std::size_t message_bytes_max;           // of a request
  std::chrono::milliseconds body_timeout;  // see net::Limits
};

// Responds with an error if the request is not valid gRPC.
[[nodiscard]] net::ResponderPtr open_grpc(const GrpcContext& context, const net::RequestHead& head,
                                          net::ExchangePtr exchange);

// ---- The parts of a call, for reads that need no Call. Thread: any, but main for count_end().

[[nodiscard]] inline Error deadline_exceeded() {
  return etcd_error::kDeadlineExceeded();
}
[[nodiscard]] CallContext grpc_context_of(const net::RequestHead& head);
void respond_unary(net::Exchange& exchange, Reply reply);
void respond_unary(net::Exchange& exchange, const Error& error);
void count_end(const Route& route, Code code, std::chrono::steady_clock::time_point begun);

}  // namespace quorate::v3
