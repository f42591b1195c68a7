// The JSON gateway: the RPCs over HTTP with JSON bodies, as grpc-gateway gives them.
#pragma once

#include "server/v3/rpc/grpc_call.h"

namespace quorate::v3 {

// Below the gateway's prefixes. Its GET is a download, which server/v3/plain serves.
inline constexpr std::string_view kSnapshotMethod = "/maintenance/snapshot";

// The route for a gateway path such as "/v3/kv/put", or null. "/v3beta" and "/v3alpha" are aliases
// of "/v3".
[[nodiscard]] const Route* find_gateway_route(const MethodTable& methods, std::string_view path);
// True for "/v3", which redirects to "/v3/".
[[nodiscard]] bool is_gateway_root(std::string_view path);
// True for every path below the gateway's prefixes.
[[nodiscard]] bool is_gateway_path(std::string_view path);

[[nodiscard]] net::ResponderPtr open_gateway(const GrpcContext& context,
                                             const net::RequestHead& head,
                                             net::ExchangePtr exchange);

}  // namespace quorate::v3
