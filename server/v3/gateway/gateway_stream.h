// Streams over the JSON gateway. The client sends a sequence of JSON values and receives one
// {"result":...} line for each response.
#pragma once

#include "server/net/http.h"
#include "server/v3/rpc/grpc_call.h"
#include "server/v3/rpc/method.h"

namespace quorate::v3 {

// For methods that are not unary.
[[nodiscard]] net::ResponderPtr open_gateway_stream(const GrpcContext& context, const Route& route,
                                                    const net::RequestHead& head,
                                                    net::ExchangePtr exchange);

}  // namespace quorate::v3
