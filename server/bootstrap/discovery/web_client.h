// HTTP requests to a server on the web: through a proxy if there is one, and along redirects.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "common/dial/tls.h"
#include "common/http/message.h"
#include "common/http/web_address.h"
#include "common/sys/event_loop.h"

namespace quorate::discovery {

// Thread: the loop's thread. The loop must outlive the client.
class WebClient {
 public:
  WebClient(EventLoop& loop, dial::TlsSettings tls, std::optional<http::WebAddress> proxy)
      : loop_{loop}, tls_{std::move(tls)}, proxy_{std::move(proxy)} {}

  // Blocks, and runs the loop meanwhile. `form` is the body, if any. The error's code is
  // `deadline_exceeded` after `time`, `unavailable` if the connection fails, and another one if the
  // settings are bad.
  Result<http::Response> ask(const std::string& method, http::WebAddress address,
                             const std::string& form, std::chrono::nanoseconds time);

 private:
  Result<http::Response> ask_once(const http::WebAddress& address, http::Request request,
                                  EventLoop::Instant deadline);

  EventLoop& loop_;
  dial::TlsSettings tls_;
  std::optional<http::WebAddress> proxy_;
};

}  // namespace quorate::discovery
