#include "server/tcp_gateway/targets.h"

#include <charconv>
#include <optional>
#include <stdexcept>

#include "common/dial/stream.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/url.h"
#include "server/config/flags/secrets.h"

namespace quorate::tcp_gateway {
namespace {

using Targets = std::vector<ServiceHost>;

constexpr std::chrono::seconds kHandshakeTimeout{5};

// The gateway does not look into the connections, so a scheme means nothing to it.
ServiceHost parse_target(const std::string& text) {
  std::string_view rest = trimmed(text);
  if (const auto scheme_end = rest.find("://"); scheme_end != std::string_view::npos) {
    rest.remove_prefix(scheme_end + 3);
    rest = rest.substr(0, rest.find('/'));
  }
  if (const auto parts = split_host_port(rest); parts && !parts->host.empty()) {
    std::uint16_t port = 0;
    const char* const end = parts->port.data() + parts->port.size();
    if (std::from_chars(parts->port.data(), end, port).ptr == end && port != 0) {
      return {.port = port, .name = std::string{parts->host}};
    }
  }
  throw std::runtime_error{"error parsing endpoint " + go_quoted(config::loggable({}, text)) +
                           ": write HOST:PORT"};
}

Status shake_hands(EventLoop& loop, const ServiceHost& target, const dial::TlsContext& tls,
                   const std::string& name) {
  std::optional<Status> outcome;
  const dial::Stream stream{loop,
                            {target.name, std::to_string(target.port), {}},
                            {tls, name, "http/1.1"},
                            {.opened = [&] { outcome = Status{}; },
                             .received = [](std::string_view) {},
                             .written = [] {},
                             .ended = [] {},
                             .failed =
                                 [&](const Error& error) {
                                   if (!outcome) outcome = error;
                                 }}};
  loop.run_until([&] { return outcome.has_value(); },
                 std::chrono::steady_clock::now() + kHandshakeTimeout);
  const dial::Stream::Step step = stream.awaited();
  return outcome.value_or(
      Error{Code::unavailable, step.name + ": no response in time", step.failure});
}

// A forged record can name any host. So the certificate must name the domain that the operator
// gave, or a host in that domain.
Status verify(EventLoop& loop, const ServiceHost& target, const dial::TlsContext& tls,
              std::string domain) {
  if (domain.ends_with('.')) domain.pop_back();
  if (target.name.ends_with('.' + domain) && shake_hands(loop, target, tls, target.name)) return {};
  return shake_hands(loop, target, tls, domain);
}

void say_dropped(const ServiceHost& target, const std::string& why, const Log& log) {
  log.warn("failed to validate discovered endpoints",
           {{"address", address_of(target)}, {"error", why}});
}

void keep_verified(EventLoop& loop, Targets& targets, const config::GatewayConfig& settings,
                   const Log& log) {
  dial::TlsSettings trust;
  trust.ca_file = settings.trusted_ca_file;
  const auto tls = dial::make_tls_context(trust);
  if (!tls) throw std::runtime_error{"--trusted-ca-file: " + tls.error().message};
  std::erase_if(targets, [&](const ServiceHost& target) {
    const Status verified = verify(loop, target, *tls, settings.srv);
    if (!verified) say_dropped(target, verified.error().message, log);
    return !verified;
  });
}

Targets from_dns(EventLoop& loop, const config::GatewayConfig& settings, const Log& log) {
  const std::string tail =
      (settings.srv_name.empty() ? "" : '-' + settings.srv_name) + "._tcp." + settings.srv;
  const auto secure = look_up_service("_etcd-client-ssl" + tail);
  const auto plain = look_up_service("_etcd-client" + tail);
  if (!secure && !plain) {
    throw std::runtime_error{"dns lookup errors: " + secure.error().message + " and " +
                             plain.error().message};
  }
  Targets targets = secure ? *secure : Targets{};
  if (settings.verifies()) keep_verified(loop, targets, settings, log);
  for (const ServiceHost& target : plain ? *plain : Targets{}) {
    if (settings.insecure_discovery) {
      targets.push_back(target);
    } else {
      say_dropped(target, "it is insecure; --insecure-discovery accepts it", log);
    }
  }
  return targets;
}

}  // namespace

Targets find_targets(EventLoop& loop, const config::GatewayConfig& settings, const Log& log) {
  Targets targets;
  if (!settings.srv.empty()) {
    targets = from_dns(loop, settings, log);
    if (!targets.empty()) return targets;
    // The members may only be down. Other endpoints would not be verified.
    if (settings.verifies()) {
      throw std::runtime_error{
          "no SRV record passed verification against --trusted-ca-file: start the members first, "
          "or check their certificates"};
    }
    log.warn("no SRV record is usable; using --endpoints", {{"srv-server", settings.srv}});
  }
  for (const std::string& text : settings.endpoints) targets.push_back(parse_target(text));
  if (targets.empty())
    throw std::runtime_error{"no endpoints found: specify them with --endpoints"};
  return targets;
}

std::string address_of(const ServiceHost& target) {
  const bool is_v6 = target.name.find(':') != std::string::npos;
  return (is_v6 ? '[' + target.name + ']' : target.name) + ':' + std::to_string(target.port);
}

}  // namespace quorate::tcp_gateway
