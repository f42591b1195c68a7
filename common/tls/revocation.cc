#include "common/tls/revocation.h"

#include <openssl/x509.h>

#include "common/fs/pem_file.h"
#include "common/tls/owned.h"

namespace quorate::tls {
namespace {

constexpr unsigned char kSequenceTag = 0x30;  // with which each list begins

std::string serial_text(const ASN1_INTEGER* serial) {
  const Owned<BIGNUM, BN_free> number{ASN1_INTEGER_to_BN(serial, nullptr)};
  ENSURE(number != nullptr);
  BN_set_negative(number.get(), 0);
  char* digits = BN_bn2hex(number.get());
  ENSURE(digits != nullptr);
  std::string text = digits;
  OPENSSL_free(digits);
  return text;
}

}  // namespace

Result<RevocationList> RevocationList::parse(const std::string& bytes) {
  auto blocks = parse_blocks(tidy_pem(bytes), "CRL");
  if (!blocks) return blocks.error();
  std::string der = blocks->empty() ? bytes : "";
  for (const std::string& block : *blocks) der += block;
  const ErrorsForgotten forgotten;
  RevocationList out;
  const auto* next = reinterpret_cast<const unsigned char*>(der.data());
  const auto* const end = next + der.size();
  // An editor may have added a line break after the last list.
  for (bool is_first = true; is_first || (next < end && *next == kSequenceTag); is_first = false) {
    const Owned<X509_CRL, X509_CRL_free> list{d2i_X509_CRL(nullptr, &next, end - next)};
    if (list == nullptr)
      return Error{Code::invalid_argument, "it contains no CRL in PEM or DER format"};
    const std::string issuer = name_text(X509_CRL_get_issuer(list.get()));
    const STACK_OF(X509_REVOKED)* entries = X509_CRL_get_REVOKED(list.get());
    for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
      const X509_REVOKED* entry = sk_X509_REVOKED_value(entries, i);
      out.issuers_[serial_text(X509_REVOKED_get0_serialNumber(entry))].insert(issuer);
    }
  }
  return out;
}

const Certificate* RevocationList::find_revoked(const Verification& verified, Role role) const {
  for (const Certificate& each : verified.presented) {
    if (issuers_.contains(serial_of(each))) return &each;
    if (role == Role::server) break;
  }
  for (const Certificate& each : verified.path) {
    if (revokes(each)) return &each;
  }
  return nullptr;
}

// A root chooses its own serial number, often 1, and may give that to a client too.
bool RevocationList::revokes(const Certificate& certificate) const {
  const auto listed = issuers_.find(serial_of(certificate));
  return listed != issuers_.end() && listed->second.contains(certificate.issuer()) &&
         !certificate.is_signed_by(certificate);
}

std::string serial_of(const Certificate& certificate) {
  return serial_text(X509_get0_serialNumber(certificate.get()));
}

}  // namespace quorate::tls
