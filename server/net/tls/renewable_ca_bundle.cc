#include "server/net/tls/renewable_ca_bundle.h"

#include <cstdint>
#include <stdexcept>
#include <utility>

#include <openssl/ssl.h>

#include "common/fs/pem_file.h"

namespace quorate::net {

struct RenewableCaBundle::Set {
  std::string content;
  std::uint64_t number;  // counts the changes
  tls::Chain certificates;
  tls::CaBundle ca_bundle;
};

RenewableCaBundle::RenewableCaBundle(std::string file) : file_{std::move(file)} {
  if (const Status read = renew(); !read) throw std::runtime_error{read.error().message};
}

RenewableCaBundle::~RenewableCaBundle() = default;

Status RenewableCaBundle::renew() {
  auto content = read_pem_file(file_);
  if (!content) return tls::unusable_file("trusted CA", file_, content.error());
  if (last_ != nullptr && *content == last_->content) return {};
  const auto trusted = tls::parse_certificates(*content);
  if (!trusted) return tls::unusable_file("trusted CA", file_, trusted.error());
  const auto set =
      std::make_shared<const Set>(Set{std::move(*content), last_ == nullptr ? 1 : last_->number + 1,
                                      *trusted, tls::CaBundle{*trusted}});
  const std::lock_guard lock{mutex_};
  last_ = set;
  return {};
}

// OpenSSL verifies no certificate when it resumes a session, but it resumes only a session with the
// same id context. So a client of a dropped CA cannot return with its ticket.
bool RenewableCaBundle::trust_on(SSL* connection) {
  const auto set = last();
  // Clients choose their certificate by these names.
  for (const tls::Certificate& each : set->certificates) {
    if (SSL_add_client_CA(connection, each.get()) != 1) return false;
  }
  return SSL_set1_verify_cert_store(connection, set->ca_bundle.get()) == 1 &&
         SSL_set_session_id_context(connection,
                                    reinterpret_cast<const unsigned char*>(&set->number),
                                    sizeof set->number) == 1;
}

tls::CaBundle RenewableCaBundle::current() {
  return last()->ca_bundle;
}

std::shared_ptr<const RenewableCaBundle::Set> RenewableCaBundle::last() {
  const std::lock_guard lock{mutex_};
  return last_;
}

}  // namespace quorate::net
