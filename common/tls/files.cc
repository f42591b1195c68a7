#include "common/tls/files.h"

#include <algorithm>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "common/fs/pem_file.h"
#include "common/tls/owned.h"

namespace quorate::tls {
namespace {

Error unusable(std::string why) {
  return {Code::invalid_argument, std::move(why)};
}

// Null if `parse`, one of OpenSSL's d2i functions, refuses the bytes.
template <class Parse>
auto* from_der(Parse parse, const std::string& bytes) {
  const auto* next = reinterpret_cast<const unsigned char*>(bytes.data());
  return parse(nullptr, &next, static_cast<long>(bytes.size()));
}

Chain with_subject(X509_STORE* store, const X509_NAME* subject) {
  const ErrorsForgotten forgotten;
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> lookup{X509_STORE_CTX_new()};
  ENSURE(lookup != nullptr);
  ENSURE(X509_STORE_CTX_init(lookup.get(), store, nullptr, nullptr) == 1);
  STACK_OF(X509)* found = X509_STORE_CTX_get1_certs(lookup.get(), subject);
  Chain chain = chain_of(found);
  sk_X509_pop_free(found, X509_free);
  return chain;
}

}  // namespace

Result<std::vector<std::string>> parse_blocks(const std::string& text, std::string_view label) {
  const ErrorsForgotten forgotten;
  const Owned<BIO, BIO_free> in{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
  std::vector<std::string> blocks;
  char* name = nullptr;
  char* headers = nullptr;
  unsigned char* bytes = nullptr;
  long size = 0;
  while (PEM_read_bio(in.get(), &name, &headers, &bytes, &size) == 1) {
    if (std::string_view{name}.ends_with(label)) blocks.emplace_back(bytes, bytes + size);
    OPENSSL_free(name);
    OPENSSL_free(headers);
    OPENSSL_free(bytes);
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE) return blocks;
  return unusable("it has a corrupt or truncated PEM block");
}

Result<Chain> parse_certificates(const std::string& text) {
  const auto blocks = parse_blocks(text, "CERTIFICATE");
  if (!blocks) return blocks.error();
  const ErrorsForgotten forgotten;
  Chain chain;
  for (const std::string& block : *blocks) {
    // OpenSSL's "TRUSTED CERTIFICATE" has settings after the certificate.
    const Owned<X509, X509_free> next{from_der(d2i_X509_AUX, block)};
    if (next == nullptr) {
      return unusable("its certificate number " + std::to_string(chain.size() + 1) + " is corrupt");
    }
    chain.emplace_back(*next);
  }
  if (!chain.empty()) return chain;
  if (text.find("PRIVATE KEY-----") != std::string::npos) {
    return unusable("it has a private key, but no certificate; the files may be swapped");
  }
  return unusable("it has no PEM certificate");
}

Result<Key> parse_key(const std::string& text, const Certificate& own) {
  const auto blocks = parse_blocks(text, "PRIVATE KEY");
  if (!blocks) return blocks.error();
  if (blocks->empty()) return unusable("it has no PEM private key");
  const ErrorsForgotten forgotten;
  const Key key{from_der(d2i_AutoPrivateKey, blocks->front()), EVP_PKEY_free};
  if (key == nullptr) {
    return unusable(text.find("ENCRYPTED") == std::string::npos
                        ? "its private key is corrupt"
                        : "its private key is encrypted; `openssl pkey` removes the password");
  }
  if (X509_check_private_key(own.get(), key.get()) == 1) return key;
  return unusable("it is not the key of the certificate \"" + own.subject() + '"');
}

CaBundle::CaBundle(const Chain& trusted) : store_{X509_STORE_new(), X509_STORE_free} {
  ENSURE(store_ != nullptr);
  const ErrorsForgotten forgotten;
  for (const Certificate& each : trusted) ENSURE(X509_STORE_add_cert(get(), each.get()) == 1);
}

CaBundle::CaBundle(X509_STORE& shared) : store_{&shared, X509_STORE_free} {
  X509_STORE_up_ref(&shared);
}

bool CaBundle::contains(const Certificate& certificate) const {
  const Chain named = with_subject(get(), X509_get_subject_name(certificate.get()));
  return std::ranges::count(named, certificate) > 0;
}

Chain CaBundle::named_by(const Certificate& certificate) const {
  return with_subject(get(), X509_get_issuer_name(certificate.get()));
}

Result<CaBundle> read_ca_bundle(const std::string& file) {
  if (file.empty()) {
    const ErrorsForgotten forgotten;
    CaBundle system{Chain{}};
    X509_STORE_set_default_paths(system.get());
    return system;
  }
  const auto text = read_pem_file(file);
  if (!text) return text.error();
  const auto trusted = parse_certificates(*text);
  if (!trusted) return unusable_file("trusted CA", file, trusted.error());
  return CaBundle{*trusted};
}

Error unusable_file(std::string_view kind, const std::string& file, const Error& why) {
  return {why.code, "cannot read " + std::string{kind} + " file \"" + file + "\": " + why.message};
}

}  // namespace quorate::tls
