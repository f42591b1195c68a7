#include "server/net/tls/client_rules.h"

#include <algorithm>

#include <openssl/x509_vfy.h>

#include "common/fs/whole_file.h"
#include "common/text/go_text.h"
#include "common/tls/names.h"
#include "common/tls/revocation.h"

namespace quorate::net {
namespace {

std::string unreadable_list(const std::string& file) {
  return "cannot read CRL \"" + file + '"';
}

tls::Rejection check_revocation(const ClientRules& rules, const tls::RevocationList* list,
                                const tls::Verification& verified, tls::Role role) {
  if (rules.crl_file.empty()) return {};
  if (list == nullptr) {
    return tls::Refusal{X509_V_ERR_UNABLE_TO_GET_CRL, unreadable_list(rules.crl_file)};
  }
  const tls::Certificate* revoked = list->find_revoked(verified, role);
  if (revoked == nullptr) return {};
  return tls::Refusal{X509_V_ERR_CERT_REVOKED, "certificate serial " + tls::serial_of(*revoked) +
                                                   " revoked in " + go_quoted(rules.crl_file) +
                                                   ": \"" + revoked->subject() + '"'};
}

tls::Rejection check_allowed_names(const ClientRules& rules, const tls::Verification& other) {
  const tls::Certificate& certificate = other.presented.front();
  const std::string failed = "client certificate authentication failed: ";
  const auto& names = rules.common_names;
  if (!names.empty() && std::ranges::count(names, tls::common_name_of(certificate)) == 0) {
    return tls::Refusal{X509_V_ERR_APPLICATION_VERIFICATION,
                        failed + "the allowed CNs are " + go_quoted_list(names)};
  }
  const auto fits = [&](const std::string& host) { return other.has_host(host); };
  if (rules.hostnames.empty() || std::ranges::any_of(rules.hostnames, fits)) return {};
  return tls::Refusal{X509_V_ERR_HOSTNAME_MISMATCH,
                      failed + "the allowed host names are " + go_quoted_list(rules.hostnames)};
}

void apply_rules(const ClientRules& rules, const tls::RevocationList* list,
                 tls::Verification& other, tls::Role role) {
  if (!other.rejection) other.rejection = check_revocation(rules, list, other, role);
  if (!other.rejection) other.rejection = check_allowed_names(rules, other);
}

}  // namespace

Status CertificateCheck::renew() {
  if (!has_revocation_list()) return {};
  constexpr std::size_t kListMebibytes = 128;  // a large CA revokes millions of certificates
  auto content = read_whole_file(rules_.crl_file, kListMebibytes);
  if (!content) {
    return Error{Code::invalid_argument,
                 unreadable_list(rules_.crl_file) + ": " + content.error().message};
  }
  if (list_ != nullptr && *content == list_content_) return {};
  auto parsed = tls::RevocationList::parse(*content);
  if (!parsed) return Error{Code::invalid_argument, unreadable_list(rules_.crl_file)};
  list_content_ = std::move(*content);
  auto next = std::make_shared<const tls::RevocationList>(std::move(*parsed));
  const std::lock_guard lock{mutex_};
  list_.swap(next);
  return {};
}

void CertificateCheck::review_client(tls::Verification& client) const {
  apply_rules(rules_, list().get(), client, tls::Role::client);
}

void CertificateCheck::review_server(tls::Verification& server) const {
  apply_rules(rules_, list().get(), server, tls::Role::server);
  if (!server.rejection) return;
  const tls::CertificateNames names = tls::names_of(server.presented.front());
  server.rejection->reason += "; the certificate has the CN " + go_quoted(names.common_name) +
                              ", the DNS names " + go_quoted_list(names.dns_names) +
                              " and the IP addresses " + go_quoted_list(names.ip_addresses);
}

std::shared_ptr<const tls::RevocationList> CertificateCheck::list() const {
  const std::lock_guard lock{mutex_};
  return list_;
}

}  // namespace quorate::net
