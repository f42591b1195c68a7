#include "server/v3/gateway/gateway_websocket.h"

#include <string_view>
#include <utility>

#include "common/text/comma_list.h"
#include "server/http/text_handler.h"
#include "server/net/websocket/websocket.h"
#include "server/v3/gateway/gateway_call.h"

namespace quorate::v3 {
namespace {

// The TOKEN of "Bearer, TOKEN"; empty for any other text. etcd passes on "Bearer TOKEN", which
// matches none of its tokens.
std::string_view token_of(std::string_view protocol) {
  constexpr std::string_view kStart = "Bearer,";
  if (protocol.substr(0, kStart.size()) != kStart) return {};
  return trimmed(protocol.substr(kStart.size()));
}

net::WebsocketInput input_of(const GrpcContext& context, std::string_view path) {
  const Route* route = find_gateway_route(context.methods, path);
  if (route == nullptr) return net::WebsocketInput::none;
  return route->method.kind == MethodKind::unary ? net::WebsocketInput::one
                                                 : net::WebsocketInput::many;
}

}  // namespace

net::ResponderPtr open_gateway_websocket(const GrpcContext& context,
                                         const net::Websockets& websockets,
                                         const net::RequestHead& head, net::ExchangePtr exchange) {
  net::Headers headers;
  const auto token = token_of(head.headers->find("sec-websocket-protocol"));
  if (!token.empty()) headers.add("authorization", token);
  for (std::size_t i = 0; i < head.headers->size(); ++i) {
    const auto field = (*head.headers)[i];
    if (field.name.starts_with("grpc-")) headers.add(field.name, field.value);
  }
  const auto open = [&](net::ExchangePtr inner) {
    net::RequestHead request = head;
    request.method = "POST";
    request.headers = &headers;
    return open_gateway(context, request, std::move(inner));
  };
  auto responder = websockets.open(head, exchange, input_of(context, head.path), open);
  if (responder != nullptr) return responder;
  return http::open_text_handler(std::move(exchange), 400, "Bad Request\n");
}

}  // namespace quorate::v3
