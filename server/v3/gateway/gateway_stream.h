// Streams over the JSON gateway: JSON values in, one behind the other, {"result":...} lines out.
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
