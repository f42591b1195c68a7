// Which URLs may receive a password or a token. Members advertise URLs that the operator has never
// seen, so every client that follows such a URL with a login asks here first.
#pragma once

#include <string>
#include <vector>

namespace quorate::client {

// True for a Unix socket, for localhost and for a loopback address. Looks up no name.
[[nodiscard]] bool is_local(const std::string& endpoint);

// `named` are the endpoints that the operator has given. If one of them uses TLS, the login goes
// only to them and to other URLs with TLS. If none does although TLS is configured, it also goes to
// local URLs. `is_tls_configured` decides for an endpoint whose scheme does not, as in
// grpc::wants_tls().
[[nodiscard]] bool may_send_login(const std::string& url, const std::vector<std::string>& named,
                                  bool is_tls_configured = false);

}  // namespace quorate::client
