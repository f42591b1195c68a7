#include "server/runtime/listening.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>

#include "server/net/tls/self_signed.h"
#include "server/runtime/part_settings.h"
#include "server/runtime/runtime.h"

namespace quorate {
namespace {

net::TlsVersion to_net(config::TlsVersion version) {
  switch (version) {
    case config::TlsVersion::any:
      return net::TlsVersion::any;
    case config::TlsVersion::tls12:
      return net::TlsVersion::tls12;
    case config::TlsVersion::tls13:
      return net::TlsVersion::tls13;
  }
  return net::TlsVersion::any;
}

net::Address address_of(const Url& url) {
  net::Address address;
  address.is_unix = url.is_unix();
  address.host = url.is_unix() ? url.socket_path() : std::string{url.host_name()};
  address.port = url.port();
  return address;
}

// `secure` is for the URLs with TLS.
void bind_all(net::Port& port, const std::vector<Url>& urls, const net::Accepts& secure) {
  // An address that is listed with both schemes accepts both plaintext and TLS.
  std::map<std::string, net::Accepts> accepts;
  for (const Url& url : urls) {
    auto& entry =
        accepts.try_emplace(url.host() + url.socket_path(), net::Accepts{false, {}}).first->second;
    if (url.is_tls()) {
      entry.tls = secure.tls;
      entry.checks_address = secure.checks_address;
    } else {
      entry.plain = true;
    }
  }
  for (const Url& url : urls) {
    const auto found = accepts.find(url.host() + url.socket_path());
    if (found == accepts.end()) continue;
    port.bind(address_of(url), found->second);
    accepts.erase(found);
  }
}

// The TLS context for `urls`, or null if neither a certificate nor --auto-tls is configured.
// `purpose` names the folder of the self-signed certificate that --auto-tls makes. `shown` gets the
// certificate's file.
std::shared_ptr<boost::asio::ssl::context> make_tls(const config::Config& config,
                                                    const config::TlsConfig& tls,
                                                    const std::vector<Url>& urls,
                                                    const char* purpose, std::string& shown) {
  if (!tls.has_certificate() && !tls.auto_tls) return nullptr;
  auto settings = tls_settings(tls, config.tls_policy);
  if (!tls.has_certificate()) {
    std::vector<std::string> hosts;
    for (const Url& url : urls) {
      if (url.is_tls() && !url.is_unix()) hosts.emplace_back(url.host_name());
    }
    const auto files = net::self_signed_certificate(
        std::filesystem::path{config.member.data_dir} / "fixtures" / purpose, hosts,
        config.tls_policy.self_signed_cert_validity_years);
    settings.cert_file = files.cert;
    settings.key_file = files.key;
  }
  shown = settings.cert_file;
  return net::make_server_tls(settings);
}

}  // namespace

net::TlsServerSettings tls_settings(const config::TlsConfig& tls, const config::TlsPolicy& policy) {
  net::TlsServerSettings out;
  out.cert_file = tls.cert_file;
  out.key_file = tls.key_file;
  out.trusted_ca_file = tls.trusted_ca_file;
  out.client_cert_auth = tls.client_cert_auth;
  out.client_rules = {tls.crl_file, tls.allowed_cns, tls.allowed_hostnames};
  out.oldest = to_net(policy.min_version);
  out.newest = to_net(policy.max_version);
  out.cipher_suites = policy.cipher_suites;
  return out;
}

Listeners::Listeners(Runtime& runtime, net::Limits shared_limits)
    : limits{shared_limits},
      admission{limits.connections_max, runtime.timers, runtime.log},
      clients{runtime.loop, runtime.timers, limits, admission, runtime.log, net::Audience::clients},
      peers{runtime.loop, runtime.timers, limits, admission, runtime.log, net::Audience::members},
      monitors(runtime.loop, runtime.timers, limits, admission, runtime.log,
               net::Audience::monitors) {
  // A process that cannot serve must look down to gRPC clients, whatever it waits for. They keep
  // an endpoint in rotation from its HTTP/2 preface on, and do not repeat a write that fails there.
  // Only Frontend::serve_clients() ends the delay.
  clients.delay_prefaces();
}

Listeners::Listeners(Runtime& runtime, const Listeners& bound) : Listeners{runtime, bound.limits} {
  clients.share(bound.clients);
  peers.share(bound.peers);
  monitors.share(bound.monitors);
}

Listeners::Listeners(Runtime& runtime) : Listeners{runtime, connection_limits(runtime.config)} {
  const config::Config& config = runtime.config;
  const auto& urls = config.listen;
  peer_tls = make_tls(config, config.peer_tls, urls.peer_urls, "peer", peer_certificate);
  // A peer's certificate must also match its address.
  bind_all(peers, urls.peer_urls,
           {.plain = false,
            .tls = peer_tls,
            .checks_address = !config.peer_tls.skip_client_san_verification});
  const auto client_side = urls.client_side_urls();
  // Like etcd, read the certificate files only if a URL uses TLS.
  const bool has_tls = std::ranges::any_of(client_side, &Url::is_tls);
  client_tls = has_tls
                   ? make_tls(config, config.client_tls, client_side, "client", client_certificate)
                   : nullptr;
  bind_all(clients, urls.client_urls, {.plain = false, .tls = client_tls});
  bind_all(clients, urls.client_http_urls, {.plain = false, .tls = client_tls});
  bind_all(monitors, urls.metrics_urls, {.plain = false, .tls = client_tls});
}

void Listeners::flush_at_turn_end() {
  for (net::Port* const port : {&clients, &peers, &monitors}) port->flush_at_turn_end();
}

void Listeners::drain(std::chrono::milliseconds grace) {
  for (net::Port* const port : {&clients, &peers, &monitors}) port->drain(grace);
}

void Listeners::close() {
  for (net::Port* const port : {&clients, &peers, &monitors}) port->close();
}

std::size_t Listeners::connections() const {
  return clients.connections() + peers.connections() + monitors.connections();
}

}  // namespace quorate
