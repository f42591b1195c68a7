// Carries a request and its response over a WebSocket (RFC 6455). Each incoming message is a line
// of the request's body, and each line of the response's body is an outgoing message.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "server/net/http.h"

namespace quorate::net {

[[nodiscard]] bool asks_for_websocket(const RequestHead& head);

// How many messages make the request.
enum class WebsocketInput : std::uint8_t { none, one, many };

// Opens the WebSockets of one thread.
class Websockets {
 public:
  Websockets();

  // Takes the connection over from HTTP. Returns null if the handshake is invalid; the caller must
  // then respond to the request. `exchange` must not have been used. `open` is called at once with
  // the exchange of a plain request, whose status and headers are dropped. The WebSocket ends with
  // that request's response.
  [[nodiscard]] ResponderPtr open(const RequestHead& head, ExchangePtr exchange,
                                  WebsocketInput input,
                                  const std::function<ResponderPtr(ExchangePtr)>& open) const;

 private:
  struct Context;
  std::shared_ptr<Context> context_;  // shared with the open WebSockets
};

}  // namespace quorate::net
