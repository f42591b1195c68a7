// The JSON gateway over WebSocket: each JSON request and each response is one message.
#pragma once

#include "server/net/http.h"
#include "server/net/websocket/websocket.h"
#include "server/v3/rpc/grpc_call.h"

namespace quorate::v3 {

// Requires: the path is a gateway path. A token comes as the subprotocol "Bearer, TOKEN", since
// scripts in browsers cannot set headers on a WebSocket.
[[nodiscard]] net::ResponderPtr open_gateway_websocket(const GrpcContext& context,
                                                       const net::Websockets& websockets,
                                                       const net::RequestHead& head,
                                                       net::ExchangePtr exchange);

}  // namespace quorate::v3
