// gRPC on the server's side (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md).
#pragma once

#include <cstddef>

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
  std::chrono::milliseconds body_timeout;  // from the head to the end of a unary request
};

// Responds with an error if the request is not valid gRPC.
[[nodiscard]] net::ResponderPtr open_grpc(const GrpcContext& context, const net::RequestHead& head,
                                          net::ExchangePtr exchange);

}  // namespace quorate::v3
