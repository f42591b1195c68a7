#include "ctl/migrate/certificates.h"

#include <algorithm>
#include <list>

#include <fmt/format.h>

#include "common/dial/stream.h"
#include "common/grpc/endpoint.h"
#include "common/tls/names.h"
#include "common/tls/strength.h"
#include "common/tls/verify.h"
#include "ctl/shell/text/shown.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::migrate {
namespace {

// Fetches the certificates at one URL. They come before the server asks for the client's, so this
// needs none that the port accepts. Thread: the loop's thread.
class Presentation {
 public:
  Presentation(EventLoop& loop, const dial::TlsContext& unverified, std::string member_name,
               const std::string& url, bool is_peer_url)
      : member{std::move(member_name)},
        endpoint{grpc::parse_endpoint(url)},
        is_peer{is_peer_url},
        stream_{loop,
                {endpoint.host, endpoint.port, endpoint.path},
                {unverified,
                 endpoint.server_name,
                 "http/1.1",
                 {.review = [this](const tls::Verification& server) { chain = server.presented; }}},
                {.opened = [this] { is_over = true; },
                 .received = [](std::string_view) {},
                 .written = [] {},
                 .ended = [this] { is_over = true; },
                 .failed =
                     [this](const Error& failure) {
                       error = failure.message;
                       is_over = true;
                     }}} {}

  const std::string member;
  const grpc::Endpoint endpoint;
  const bool is_peer;
  tls::Chain chain;  // empty if none has come
  std::string error = "timed out";
  bool is_over = false;

 private:
  dial::Stream stream_;
};

// With --peer-auto-tls, no member verifies a certificate.
bool is_automatic(const tls::Certificate& certificate) {
  return certificate.subject() == "O=etcd" && certificate.is_signed_by(certificate);
}

// A member cannot start with a weak certificate of its own, whoever looks at it.
tls::Rejection weakness_of(const tls::Certificate& own) {
  if (auto rejection = tls::check_key_strength(own)) return rejection;
  return own.is_signed_by(own) ? std::nullopt : tls::check_signature_strength(own);
}

// The members' own CAs are on their machines, so an unknown CA is not a fault here.
tls::Rejection fault_of(const tls::Chain& chain, const tls::CaBundle& ca_bundle,
                        const tls::Purpose& purpose) {
  const tls::Verification result = tls::preview(chain, ca_bundle, purpose);
  return result.lacks_ca() ? std::nullopt : result.rejection;
}

// The others dial a member's peer URLs in turn, so a certificate need fit only one of them.
std::string best_host(const Presentation& shown, const std::list<Presentation>& all) {
  for (const Presentation& each : all) {
    const std::string& host = each.endpoint.server_name;
    if (each.is_peer && each.member == shown.member &&
        tls::is_valid_for(shown.chain.front(), host)) {
      return host;
    }
  }
  return shown.endpoint.server_name;
}

void add_findings(const Presentation& shown, const std::list<Presentation>& all,
                  const tls::CaBundle& ca_bundle, bool has_peers, CertificateFindings& out) {
  const std::string what =
      fmt::format("the {} certificate of {} at {}", shown.is_peer ? "peer" : "client port's",
                  shown.member, shown.endpoint.text);
  if (shown.chain.empty()) {
    if (!shown.is_peer) return;  // the probe reports a member that clients cannot reach
    out.notes.push_back(fmt::format("Could not fetch {}: {}. Run this check on a member's machine.",
                                    what, shown.error));
    return;
  }
  const bool is_verified = shown.is_peer && has_peers && !is_automatic(shown.chain.front());
  tls::Rejection fault = weakness_of(shown.chain.front());
  if (!fault && is_verified) {
    fault = fault_of(shown.chain, ca_bundle, {tls::Role::server, best_host(shown, all)});
  }
  if (fault) {
    out.obstacles.push_back(
        fmt::format("Quorate would refuse {}: {}. Replace the certificate.", what, fault->reason));
    return;
  }
  if (!is_verified) return;
  if (const auto dialling = fault_of(shown.chain, ca_bundle, {tls::Role::client})) {
    out.notes.push_back(
        fmt::format("If the members use mTLS between peers, {} needs --peer-client-cert-file: {}.",
                    shown.member, dialling->reason));
  }
}

}  // namespace

Outcome<CertificateFindings> check_certificates(v3::Context& context) {
  const auto list = context.ask(rpc::kMemberList, {});
  if (!list) return list.error();
  const v3::ClientConfig config = *context.client_config();
  dial::TlsSettings settings = config.tls;
  settings.skip_verify = true;
  const auto unverified = dial::make_tls_context(settings);
  if (!unverified) return Failure{kExitError, unverified.error().message};

  std::list<Presentation> all;
  for (const auto& member : list->members()) {
    if (member.name().empty()) continue;  // it has not started
    const auto fetch = [&](const std::string& url, bool is_peer) {
      if (!url.starts_with("https://")) return;
      all.emplace_back(context.loop(), *unverified, shown(member.name()), url, is_peer);
    };
    for (const std::string& url : member.peerurls()) fetch(url, true);
    for (const std::string& url : member.clienturls()) fetch(url, false);
  }
  if (all.empty()) return CertificateFindings{};
  const auto are_over = [&] { return std::ranges::all_of(all, &Presentation::is_over); };
  context.loop().run_until(are_over, context.deadline().value_or(EventLoop::Instant::max()));

  const auto ca_bundle = tls::read_ca_bundle(config.tls.ca_file);
  if (!ca_bundle) return Failure{kExitError, ca_bundle.error().message};
  CertificateFindings findings;
  for (const Presentation& each : all) {
    add_findings(each, all, *ca_bundle, list->members_size() > 1, findings);
  }
  return findings;
}

}  // namespace quorate::ctl::migrate
