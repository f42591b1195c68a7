#include "server/net/tls/renewable_authorities.h"

#include <cstdint>
#include <stdexcept>
#include <utility>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "common/ensure.h"
#include "common/text/pem_file.h"

namespace quorate::net {

struct RenewableAuthorities::Set {
  Set() {
    ENSURE(store != nullptr);
    ENSURE(names != nullptr);
    // As in Go, every certificate in the file is an authority: also one that another has signed.
    X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  }
  ~Set() {
    X509_STORE_free(store);
    sk_X509_NAME_pop_free(names, X509_NAME_free);
  }
  Set(const Set&) = delete;
  Set& operator=(const Set&) = delete;

  // False if `content` is damaged anywhere, or has no certificate.
  bool parse() {
    BIO* in = BIO_new_mem_buf(content.data(), static_cast<int>(content.size()));
    STACK_OF(X509_INFO)* blocks =
        PEM_X509_INFO_read_bio(in, nullptr, nullptr, const_cast<char*>(""));
    BIO_free(in);
    for (int i = 0; i < sk_X509_INFO_num(blocks); ++i) {
      X509* authority = sk_X509_INFO_value(blocks, i)->x509;
      if (authority == nullptr || X509_STORE_add_cert(store, authority) != 1) continue;
      X509_NAME* name = X509_NAME_dup(X509_get_subject_name(authority));
      if (name != nullptr && sk_X509_NAME_push(names, name) <= 0) X509_NAME_free(name);
    }
    sk_X509_INFO_pop_free(blocks, X509_INFO_free);
    ERR_clear_error();
    return sk_X509_NAME_num(names) > 0;
  }

  std::string content;
  std::uint64_t number = 0;  // counts the changes
  X509_STORE* store = X509_STORE_new();
  STACK_OF(X509_NAME) * names = sk_X509_NAME_new_null();  // clients choose a certificate by these
};

RenewableAuthorities::RenewableAuthorities(std::string file) : file_{std::move(file)} {
  if (const Status read = renew(); !read) throw std::runtime_error{read.error().message};
}

RenewableAuthorities::~RenewableAuthorities() = default;

Status RenewableAuthorities::renew() {
  const auto unusable = [this](const std::string& why) {
    return Error{Code::invalid_argument, "cannot read trusted CA file \"" + file_ + "\": " + why};
  };
  auto content = read_pem_file(file_);
  if (!content) return unusable(content.error().message);
  if (last_ != nullptr && *content == last_->content) return {};
  const auto set = std::make_shared<Set>();
  set->content = std::move(*content);
  set->number = last_ == nullptr ? 1 : last_->number + 1;
  if (!set->parse()) return unusable("it is damaged, or has no certificate in PEM");
  const std::lock_guard lock{mutex_};
  last_ = set;
  return {};
}

// OpenSSL verifies no certificate when it resumes a session, but it resumes only a session with the
// same id context. So a client of a dropped authority cannot return with its ticket.
bool RenewableAuthorities::trust_on(SSL* connection) {
  std::unique_lock lock{mutex_};
  const auto set = last_;
  lock.unlock();
  STACK_OF(X509_NAME)* names = SSL_dup_CA_list(set->names);
  if (names == nullptr) return false;
  SSL_set_client_CA_list(connection, names);
  // The chain store completes the server's own chain if its file lacks an intermediate.
  return SSL_set1_verify_cert_store(connection, set->store) == 1 &&
         SSL_set1_chain_cert_store(connection, set->store) == 1 &&
         SSL_set_session_id_context(connection,
                                    reinterpret_cast<const unsigned char*>(&set->number),
                                    sizeof set->number) == 1;
}

}  // namespace quorate::net
