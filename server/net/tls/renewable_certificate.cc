#include "server/net/tls/renewable_certificate.h"

#include <stdexcept>
#include <system_error>
#include <utility>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "common/ensure.h"
#include "common/text/pem_file.h"

namespace quorate::net {
namespace {

// Empty if the file cannot be read; an empty text is not a valid certificate either.
std::string content_of(const std::string& path) {
  auto content = read_pem_file(path);
  return content ? std::move(*content) : std::string{};
}

// Refuses to give a password. By default OpenSSL would ask on the terminal and wait.
int no_password(char* /*out*/, int /*capacity*/, int /*is_written*/, void* /*user*/) {
  return -1;
}

[[noreturn]] void refuse(const std::string& what) {
  const auto code = ERR_peek_error();
  const char* reason = ERR_reason_error_string(code);
  const std::string why = ERR_SYSTEM_ERROR(code)
                              ? std::generic_category().message(ERR_GET_REASON(code))
                          : reason == nullptr ? "it cannot be used"
                                              : reason;
  ERR_clear_error();
  throw std::runtime_error{what + ": " + why};
}

std::string read_or_refuse(const std::string& path, const std::string& what) {
  auto content = read_pem_file(path);
  if (!content) throw std::runtime_error{what + ": " + content.error().message};
  return std::move(*content);
}

using PemReader = std::unique_ptr<BIO, decltype(&BIO_free)>;

PemReader reader_of(const std::string& text) {
  return {BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free};
}

// The first certificate is the server's own; the others lead to its authority.
bool use_chain(SSL_CTX* holder, const std::string& text) {
  const PemReader in = reader_of(text);
  using Owned = std::unique_ptr<X509, decltype(&X509_free)>;
  const Owned own{PEM_read_bio_X509_AUX(in.get(), nullptr, no_password, nullptr), X509_free};
  if (own == nullptr || SSL_CTX_use_certificate(holder, own.get()) != 1) return false;
  while (const Owned next{PEM_read_bio_X509(in.get(), nullptr, no_password, nullptr), X509_free}) {
    if (SSL_CTX_add1_chain_cert(holder, next.get()) != 1) return false;
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) return false;
  ERR_clear_error();
  return true;
}

bool use_key(SSL_CTX* holder, const std::string& text) {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key{
      PEM_read_bio_PrivateKey(reader_of(text).get(), nullptr, no_password, nullptr), EVP_PKEY_free};
  // Without the comparison, the library takes a key of another algorithm for a second pair.
  return key != nullptr &&
         X509_check_private_key(SSL_CTX_get0_certificate(holder), key.get()) == 1 &&
         SSL_CTX_use_PrivateKey(holder, key.get()) == 1;
}

}  // namespace

// OpenSSL keeps a certificate and its key in a context. `holder` has no other purpose.
struct RenewableCertificate::Pair {
  struct Free {
    void operator()(SSL_CTX* context) const { SSL_CTX_free(context); }
  };

  std::string cert_content;
  std::string key_content;
  std::unique_ptr<SSL_CTX, Free> holder{SSL_CTX_new(TLS_server_method())};
};

RenewableCertificate::RenewableCertificate(std::string cert_file, std::string key_file)
    : cert_file_{std::move(cert_file)}, key_file_{std::move(key_file)}, last_{read()} {}
RenewableCertificate::~RenewableCertificate() = default;

std::shared_ptr<const RenewableCertificate::Pair> RenewableCertificate::read() const {
  auto pair = std::make_shared<Pair>();
  SSL_CTX* holder = pair->holder.get();
  ENSURE(holder != nullptr);
  const std::string bad_certificate = "cannot read certificate file \"" + cert_file_ + '"';
  const std::string bad_key = "cannot read key file \"" + key_file_ + '"';
  ERR_clear_error();
  pair->cert_content = read_or_refuse(cert_file_, bad_certificate);
  if (!use_chain(holder, pair->cert_content)) refuse(bad_certificate);
  pair->key_content = read_or_refuse(key_file_, bad_key);
  if (!use_key(holder, pair->key_content)) refuse(bad_key);
  return pair;
}

Status RenewableCertificate::renew() {
  if (content_of(cert_file_) == last_->cert_content &&
      content_of(key_file_) == last_->key_content) {
    return {};
  }
  try {
    auto pair = read();
    const std::lock_guard lock{mutex_};
    last_.swap(pair);
  } catch (const std::runtime_error& error) {
    return Error{Code::invalid_argument, error.what()};
  }
  return {};
}

bool RenewableCertificate::show_on(SSL* connection) {
  std::unique_lock lock{mutex_};
  const auto pair = last_;
  lock.unlock();
  SSL_CTX* holder = pair->holder.get();
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(holder, &chain);
  return SSL_use_cert_and_key(connection, SSL_CTX_get0_certificate(holder),
                              SSL_CTX_get0_privatekey(holder), chain, 1) == 1;
}

}  // namespace quorate::net
