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

// What the URLs ask for; `purpose` names the folder of a certificate of our own (--auto-tls). Null:
// none is asked for.
[[nodiscard]] std::shared_ptr<boost::asio::ssl::context> make_tls(const config::Config& config,
                                                                  const config::TlsConfig& tls,
                                                                  const std::vector<Url>& urls,
                                                                  const char* purpose);

// Binds all of them; throws std::runtime_error with a sentence when one cannot be had.
void listen(net::Port& port, const std::vector<Url>& urls,
            const std::shared_ptr<boost::asio::ssl::context>& tls);
// The same for the peer URLs, where a certificate must also fit the address that it comes from.
void listen_for_peers(net::Port& port, const config::Config& config);

}  // namespace quorate
