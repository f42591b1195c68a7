#include "server/runtime/certificate_files.h"

#include <algorithm>
#include <utility>

#include "common/fs/pem_file.h"
#include "common/tls/verify.h"

namespace quorate {

void CertificateFile::read() {
  auto now = read_pem_file(path);
  if (!now || *now == text) return;
  text = std::move(*now);
  if (auto found = net::validities_in(text); !found.empty()) content = std::move(found);
}

std::vector<CertificateFile> certificate_files(const config::Config& config,
                                               const Listeners& listeners) {
  std::vector<CertificateFile> files;
  const auto add = [&](const std::string& purpose, const std::string& shown,
                       const std::string& trusted) {
    if (shown.empty()) return;
    files.push_back({purpose, shown});
    if (!trusted.empty()) files.push_back({purpose + " authority", trusted});
  };
  add("client", listeners.client_certificate, config.client_tls.trusted_ca_file);
  add("peer", listeners.peer_certificate, config.peer_tls.trusted_ca_file);
  const std::string& dials_with = config.peer_tls.client_cert_file;
  if (dials_with != listeners.peer_certificate) add("peer", dials_with, {});
  for (CertificateFile& file : files) file.read();
  return files;
}

bool warn_of_missing_join_ca(const config::Config& config, const Listeners& listeners,
                             const Log& log) {
  const config::JoinConfig& join = config.join;
  const config::TlsConfig& own = config.client_tls;
  if (!join.is_given() || !join.cacert.empty() || listeners.client_certificate.empty())
    return false;
  if (!std::ranges::all_of(join.urls, &Url::is_tls)) return false;
  if (!own.has_certificate() && own.trusted_ca_file.empty()) return false;  // nothing is verified
  const auto text = read_pem_file(listeners.client_certificate);
  if (!text) return false;
  const auto chain = tls::parse_certificates(*text);
  const auto trusted = tls::read_ca_bundle(own.trusted_ca_file);
  if (!chain || !trusted) return false;
  const tls::Verification result = tls::verify(*chain, *trusted, {tls::Role::server});
  // Otherwise --join may name a proxy, whose certificate is from another CA.
  const bool joins_members_directly =
      join.bootstrap_expect > 0 || std::ranges::any_of(join.urls, [&](const Url& url) {
        return result.has_host(std::string{url.host_name()});
      });
  if (!result.lacks_ca() || !joins_members_directly) return false;
  log.warn(
      "this member could not join again after the loss of its disk; set --join-cacert to the CA "
      "of the members' --cert-file",
      {{"reason", result.status().error().message}});
  return true;
}

}  // namespace quorate
