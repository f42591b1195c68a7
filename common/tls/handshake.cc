#include "common/tls/handshake.h"

#include <algorithm>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "common/fs/pem_file.h"
#include "common/tls/owned.h"
#include "common/tls/strength.h"

namespace quorate::tls {
namespace {

// Also ends a loop of CAs that have signed each other.
constexpr int kAddedIntermediatesMax = 8;

// In TLS 1.2, both ends of OpenSSL refuse a server's ECDSA certificate whose key usage lacks
// digitalSignature, and no option turns that off. Go ignores the key usage. So this sets the bit in
// the parsed extension. The certificate keeps its original bytes, which OpenSSL sends, hashes and
// verifies; see i2d_re_X509_tbs(3). Requires: OpenSSL has not yet read the extensions.
// Returns true if it has set the bit.
bool allow_signing(const Certificate& certificate) {
  const Owned<ASN1_BIT_STRING, ASN1_BIT_STRING_free> usage{static_cast<ASN1_BIT_STRING*>(
      X509_get_ext_d2i(certificate.get(), NID_key_usage, nullptr, nullptr))};
  constexpr int kDigitalSignature = 0;
  if (usage == nullptr || ASN1_BIT_STRING_get_bit(usage.get(), kDigitalSignature) == 1)
    return false;
  ASN1_BIT_STRING_set_bit(usage.get(), kDigitalSignature, 1);
  const Owned<X509_EXTENSION, X509_EXTENSION_free> changed{
      X509V3_EXT_i2d(NID_key_usage, 0, usage.get())};
  ENSURE(changed != nullptr);
  const int at = X509_get_ext_by_NID(certificate.get(), NID_key_usage, -1);
  X509_EXTENSION_set_data(X509_get_ext(certificate.get(), at),
                          X509_EXTENSION_get_data(changed.get()));
  return true;
}

bool use_identity(SSL& connection, const Identity& identity) {
  const Chain others{identity.chain.begin() + 1, identity.chain.end()};
  return SSL_use_cert_and_key(&connection, identity.chain.front().get(), identity.key.get(),
                              Stack{others}.get(), 1) == 1;
}

// OpenSSL applies its security level to the certificates that it shows, too. A file may have old
// roots and cross-signed certificates that no path needs, so this leaves the weak ones out.
Status keep_usable(Identity& identity) {
  const Owned<SSL_CTX, SSL_CTX_free> context{SSL_CTX_new(TLS_method())};
  const Owned<SSL, SSL_free> connection{SSL_new(context.get())};
  ENSURE(connection != nullptr);
  const Chain all = std::exchange(identity.chain, {});
  for (const Certificate& each : all) {
    identity.chain.push_back(each);
    if (use_identity(*connection, identity)) continue;
    identity.chain.pop_back();
    const char* reason = ERR_reason_error_string(ERR_peek_last_error());
    Rejection rejection = check_key_strength(each);
    const auto is_below = [&](const Certificate& other) { return other.is_signed_by(each); };
    const bool is_needed =
        rejection && !each.is_signed_by(each) && std::ranges::any_of(all, is_below);
    if (!identity.chain.empty() && !is_needed) continue;
    if (!rejection) rejection = check_signature_strength(each);
    if (rejection) return Error{Code::invalid_argument, rejection->reason};
    return Error{Code::invalid_argument, reason == nullptr ? "it cannot be used" : reason};
  }
  return {};
}

// A server names its CAs when it asks for a certificate.
bool does_peer_know_issuer(const SSL& connection, const Certificate& certificate) {
  const STACK_OF(X509_NAME)* known = SSL_get0_peer_CA_list(&connection);
  const X509_NAME* issuer = X509_get_issuer_name(certificate.get());
  for (int i = 0; i < sk_X509_NAME_num(known); ++i) {
    if (X509_NAME_cmp(sk_X509_NAME_value(known, i), issuer) == 0) return true;
  }
  return false;
}

// Go sends only the certificates of the file. Sending more than the other end needs can do harm:
// etcd holds all that it gets against the CRL.
bool add_intermediates(SSL& connection, Certificate last, const CaBundle& ca_bundle) {
  for (int i = 0; i < kAddedIntermediatesMax && !does_peer_know_issuer(connection, last); ++i) {
    const Chain named = ca_bundle.named_by(last);
    const auto issuer = std::ranges::find_if(named, [&](const Certificate& each) {
      return X509_self_signed(each.get(), 0) == 0 && !check_key_strength(each) &&
             !check_signature_strength(each) && last.is_signed_by(each);
    });
    if (issuer == named.end()) break;
    if (SSL_add1_chain_cert(&connection, issuer->get()) != 1) return false;
    last = *issuer;
  }
  return true;
}

// The slot in which a connection keeps its Verifier.
int verifier_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

int verify_other_end(X509_STORE_CTX* chain, void* of_context) {
  const ErrorsForgotten forgotten;
  SSL& connection =
      *static_cast<SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto* verifier = static_cast<Verifier*>(
      of_context != nullptr ? of_context : SSL_get_ex_data(&connection, verifier_index()));
  ENSURE(verifier != nullptr);
  // In a handshake, the "untrusted" certificates are all that the other end has sent, in order.
  Verification result{chain_of(X509_STORE_CTX_get0_untrusted(chain))};
  ENSURE(!result.presented.empty());
  ENSURE(result.presented.front().get() == X509_STORE_CTX_get0_cert(chain));
  if (verifier->purpose.role == Role::server && allow_signing(result.presented.front())) {
    // Verify the certificate as it was signed. A copy is parsed from the original bytes.
    const Owned<X509, X509_free> original{X509_dup(result.presented.front().get())};
    if (original == nullptr) {
      X509_STORE_CTX_set_error(chain, X509_V_ERR_UNSPECIFIED);
      return 0;
    }
    result.presented.front() = Certificate{*original};
  }
  if (SSL_get_verify_mode(&connection) != SSL_VERIFY_NONE) {
    const CaBundle ca_bundle{*X509_STORE_CTX_get0_store(chain)};
    result = verify(std::move(result.presented), ca_bundle, verifier->purpose);
    if (result.rejection) result.rejection->reason.insert(0, "certificate verify failed: ");
  }
  if (verifier->review) verifier->review(connection, result);
  X509_STORE_CTX_set_error(chain, result.rejection ? result.rejection->code : X509_V_OK);
  return result.rejection ? 0 : 1;
}

}  // namespace

Result<Identity> read_identity(const std::string& cert_file, const std::string& key_file) {
  const auto cert_text = read_pem_file(cert_file);
  if (!cert_text) return cert_text.error();
  const auto key_text = read_pem_file(key_file);
  if (!key_text) return key_text.error();
  const ErrorsForgotten forgotten;
  auto chain = parse_certificates(*cert_text);
  if (!chain) return unusable_file("certificate", cert_file, chain.error());
  allow_signing(chain->front());
  auto key = parse_key(*key_text, chain->front());
  if (!key) return unusable_file("key", key_file, key.error());
  Identity identity{std::move(*chain), std::move(*key)};
  const Status usable = keep_usable(identity);
  if (!usable) return unusable_file("certificate", cert_file, usable.error());
  return identity;
}

bool show(SSL& connection, const Identity& identity, const CaBundle& ca_bundle) {
  const ErrorsForgotten forgotten;
  SSL_set_mode(&connection, SSL_MODE_NO_AUTO_CHAIN);
  if (!use_identity(connection, identity)) return false;
  return identity.chain.size() > 1 ||
         add_intermediates(connection, identity.chain.front(), ca_bundle);
}

void install_verification(SSL_CTX& context, Verifier* verifier) {
  SSL_CTX_set_cert_verify_callback(&context, verify_other_end, verifier);
}

void set_verifier(SSL& connection, Verifier& verifier) {
  ENSURE(SSL_set_ex_data(&connection, verifier_index(), &verifier) == 1);
}

}  // namespace quorate::tls
