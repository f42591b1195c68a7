#include "server/net/tls/client_rules.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "common/text/go_text.h"
#include "common/text/pem_file.h"
#include "server/net/tls/common_name.h"

namespace quorate::net {
namespace {

// A file may hold one list per authority. This adds the entries of the further lists to the first.
// False if a list is damaged.
bool add_further_lists(BIO* text, X509_CRL* first) {
  while (X509_CRL* next = PEM_read_bio_X509_CRL(text, nullptr, nullptr, nullptr)) {
    const STACK_OF(X509_REVOKED)* entries = X509_CRL_get_REVOKED(next);
    for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
      X509_CRL_add0_revoked(first, X509_REVOKED_dup(sk_X509_REVOKED_value(entries, i)));
    }
    X509_CRL_free(next);
  }
  return ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
}

// Null if the bytes are not a valid revocation list.
std::shared_ptr<X509_CRL> parse_list(const std::string& bytes) {
  const std::string pem = tidy_pem(bytes);
  BIO* text = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  X509_CRL* list = PEM_read_bio_X509_CRL(text, nullptr, nullptr, nullptr);
  const bool is_whole = list == nullptr || add_further_lists(text, list);
  BIO_free(text);
  const auto* der = reinterpret_cast<const unsigned char*>(bytes.data());
  if (list == nullptr) list = d2i_X509_CRL(nullptr, &der, static_cast<long>(bytes.size()));
  ERR_clear_error();
  if (list == nullptr) return nullptr;
  std::shared_ptr<X509_CRL> owned{list, X509_CRL_free};
  return is_whole ? owned : nullptr;
}

std::string unreadable_list(const std::string& file) {
  return "cannot read certificate revocation list \"" + file + '"';
}

std::string serial_text(X509* certificate) {
  BIGNUM* number = ASN1_INTEGER_to_BN(X509_get0_serialNumber(certificate), nullptr);
  char* digits = number == nullptr ? nullptr : BN_bn2hex(number);
  std::string text = digits == nullptr ? "" : digits;
  OPENSSL_free(digits);
  BN_free(number);
  return text;
}

// `error` chooses the alert that the other end gets.
Error refusal(X509_STORE_CTX* chain, int error, std::string reason) {
  X509_STORE_CTX_set_error(chain, error);
  return {Code::unauthenticated, std::move(reason)};
}

// Compares only the serial number and ignores the list's issuer, as etcd does.
bool is_revoked(X509_CRL* list, X509* certificate) {
  X509_REVOKED* found = nullptr;
  return X509_CRL_get0_by_serial(list, &found, X509_get0_serialNumber(certificate)) != 0;
}

bool is_valid_for(X509* certificate, const std::string& host) {
  return X509_check_ip_asc(certificate, host.c_str(), 0) == 1 ||
         X509_check_host(certificate, host.data(), host.size(), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT,
                         nullptr) == 1;
}

}  // namespace

Status CertificateCheck::renew() {
  if (!has_revocation_list()) return {};
  std::ostringstream file;
  file << std::ifstream{rules_.crl_file, std::ios::binary}.rdbuf();
  std::string content = std::move(file).str();
  if (list_ != nullptr && content == list_content_) return {};
  auto list = parse_list(content);
  if (list == nullptr) return Error{Code::invalid_argument, unreadable_list(rules_.crl_file)};
  list_content_ = std::move(content);
  const std::lock_guard lock{mutex_};
  list_.swap(list);
  return {};
}

Status CertificateCheck::check(bool is_trusted, X509_STORE_CTX* chain) const {
  if (!is_trusted) {
    const int error = X509_STORE_CTX_get_error(chain);
    return refusal(
        chain, error,
        std::string{"certificate verify failed: "} + X509_verify_cert_error_string(error));
  }
  // SSL_get_error(3) would mistake any error that these checks leave in the queue for its own.
  ERR_set_mark();
  Status verdict = check_revocation(chain);
  if (verdict && X509_STORE_CTX_get_error_depth(chain) == 0) verdict = check_names(chain);
  ERR_pop_to_mark();
  return verdict;
}

Status CertificateCheck::check_server(bool is_trusted, X509_STORE_CTX* chain) const {
  const Status verdict = check(is_trusted, chain);
  if (verdict) return {};
  const CertificateNames names = names_of(X509_STORE_CTX_get0_cert(chain));
  return Error{verdict.error().code,
               verdict.error().message + "; the certificate has the common name " +
                   go_quoted(names.common_name) + ", the DNS names " +
                   go_quoted_list(names.dns_names) + " and the IP addresses " +
                   go_quoted_list(names.ip_addresses)};
}

Status CertificateCheck::check_revocation(X509_STORE_CTX* chain) const {
  if (!has_revocation_list()) return {};
  std::unique_lock lock{mutex_};
  const auto list = list_;
  lock.unlock();
  if (list == nullptr) {
    return refusal(chain, X509_V_ERR_UNABLE_TO_GET_CRL, unreadable_list(rules_.crl_file));
  }
  X509* certificate = X509_STORE_CTX_get_current_cert(chain);
  if (!is_revoked(list.get(), certificate)) return {};
  return refusal(chain, X509_V_ERR_CERT_REVOKED,
                 "certificate serial " + serial_text(certificate) + " revoked in " +
                     go_quoted(rules_.crl_file));
}

Status CertificateCheck::check_names(X509_STORE_CTX* chain) const {
  const std::string failed = "client certificate authentication failed: ";
  X509* certificate = X509_STORE_CTX_get_current_cert(chain);
  const auto& names = rules_.common_names;
  if (!names.empty() && std::ranges::find(names, common_name_of(certificate)) == names.end()) {
    return refusal(chain, X509_V_ERR_APPLICATION_VERIFICATION,
                   failed + "the allowed common names are " + go_quoted_list(names));
  }
  const auto& hosts = rules_.hostnames;
  const auto fits = [&](const std::string& host) { return is_valid_for(certificate, host); };
  if (!hosts.empty() && std::ranges::none_of(hosts, fits)) {
    return refusal(chain, X509_V_ERR_HOSTNAME_MISMATCH,
                   failed + "the allowed host names are " + go_quoted_list(hosts));
  }
  return {};
}

}  // namespace quorate::net
