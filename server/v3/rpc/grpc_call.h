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

// What calls share. Outlives them.
struct GrpcContext {
  Services& services;
  const MethodTable& methods;
  metrics::Metrics& metrics;
  std::size_t message_bytes_max;           // of a request
  std::chrono::milliseconds body_timeout;  // from the head to the end of a unary request
};

// Answers the request itself when it is no good gRPC.
[[nodiscard]] net::ResponderPtr open_grpc(const GrpcContext& context, const net::RequestHead& head,
                                          net::ExchangePtr exchange);

}  // namespace quorate::v3
