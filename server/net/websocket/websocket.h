// Carries a request and its response over a WebSocket (RFC 6455). Each incoming message is a line
// of the request's body, and each line of the response's body is an outgoing message.
#pragma once

#include <cstdint>
#include <functional>

#include "server/net/http.h"

namespace quorate::net {

[[nodiscard]] bool asks_for_websocket(const RequestHead& head);

// How many messages make the request.
enum class WebsocketInput : std::uint8_t { none, one, many };

// Takes the connection over from HTTP. Returns null if the handshake is invalid; the caller must
// then respond to the request. `exchange` must not have been used. `open` is called at once with
// the exchange of a plain request, whose status and headers are dropped. The WebSocket ends with
// that request's response.
[[nodiscard]] ResponderPtr open_websocket(const RequestHead& head, ExchangePtr exchange,
                                          WebsocketInput input,
                                          const std::function<ResponderPtr(ExchangePtr)>& open);

}  // namespace quorate::net
