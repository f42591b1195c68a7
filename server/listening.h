// Where the server listens, and with which certificates.
#pragma once

#include <memory>
#include <vector>

#include "common/text/url.h"
#include "server/config/config.h"
#include "server/net/port.h"
#include "server/net/tls/tls_context.h"

namespace quorate {

[[nodiscard]] net::TlsServerSettings tls_settings(const config::TlsConfig& tls,
                                                  const config::TlsPolicy& policy);

// The TLS context for `urls`, or null if neither a certificate nor --auto-tls is configured.
// `purpose` names the folder of the self-signed certificate that --auto-tls makes.
[[nodiscard]] std::shared_ptr<boost::asio::ssl::context> make_tls(const config::Config& config,
                                                                  const config::TlsConfig& tls,
                                                                  const std::vector<Url>& urls,
                                                                  const char* purpose);

// Binds all URLs. Throws std::runtime_error with a sentence if one cannot be bound.
void listen(net::Port& port, const std::vector<Url>& urls,
            const std::shared_ptr<boost::asio::ssl::context>& tls);
// Binds the peer URLs. There, a client's certificate must also match the client's address.
void listen_for_peers(net::Port& port, const config::Config& config);

}  // namespace quorate
