// Plain HTTP: the keys of v3 as resources under /kv/. docs/openapi.yaml describes the
// routes.
//
// A request becomes calls of the same handlers that gRPC and the JSON gateway use.
#pragma once

#include <string_view>

#include "server/http/policy.h"
#include "server/net/http.h"
#include "server/v3/rpc/grpc_call.h"

namespace quorate::v3::plain {

inline constexpr std::string_view kPathPrefix = "/kv/";
// The console's own route (decode.cc). It lies below /v3/, which the console's proxies forward.
inline constexpr std::string_view kDecodePath = "/v3/ui/decode";

// Pass the path as the client sent it: "//", "." and ".." are parts of a key.
[[nodiscard]] inline bool is_route(std::string_view path) {
  return path.starts_with(kPathPrefix) || path == kDecodePath;
}

// Also true for the download of a snapshot, whose path belongs to the gateway for other methods.
[[nodiscard]] bool is_route(const net::RequestHead& head);

// Requires: is_route(head). `exchange` must add no CORS headers.
[[nodiscard]] net::ResponderPtr open_route(const GrpcContext& context, const http::Policy& policy,
                                           const net::RequestHead& head, net::ExchangePtr exchange);

}  // namespace quorate::v3::plain
