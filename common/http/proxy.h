// Chooses an HTTP proxy by the usual variables, and routes a request through it. Pure.
#pragma once

#include <optional>
#include <string>

#include "common/function_ref.h"
#include "common/http/client.h"
#include "common/http/web_address.h"

namespace quorate::http {

// True for "localhost" and for a loopback address. Looks up no name.
[[nodiscard]] bool is_loopback(const Url& server);

// The proxy in https_proxy or http_proxy, by the server's scheme. Nothing for a loopback server, or
// for one that no_proxy lists. Each variable in lower case comes before the one in upper case.
// `variable` returns an empty text for an unset one. No error quotes a value.
[[nodiscard]] Result<std::optional<WebAddress>> proxy_for(
    const Url& server, FunctionRef<std::string(const char*)> variable);

// Adds a header for Basic authentication, unless `login` is empty.
void add_login(const char* header, const std::string& login, Request& request);

// Returns where to connect, and adapts `request`. A proxy gets a plain request with the whole URL,
// and a TLS connection as a tunnel. Fails if both the server and the proxy use TLS.
[[nodiscard]] Result<Origin> route(const WebAddress& server, const std::optional<WebAddress>& proxy,
                                   Request& request);

}  // namespace quorate::http
