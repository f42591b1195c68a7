#include "server/net/tls/renewable_certificate.h"

#include <stdexcept>
#include <utility>

#include "common/fs/pem_file.h"
#include "common/tls/handshake.h"

namespace quorate::net {

RenewableCertificate::RenewableCertificate(std::string cert_file, std::string key_file)
    : cert_file_{std::move(cert_file)}, key_file_{std::move(key_file)} {
  if (const Status read = renew(); !read) throw std::runtime_error{read.error().message};
}

// If a file changes between the two readings, the next call sees the change.
Status RenewableCertificate::renew() {
  const auto cert = read_pem_file(cert_file_);
  if (!cert) return tls::unusable_file("certificate", cert_file_, cert.error());
  const auto key = read_pem_file(key_file_);
  if (!key) return tls::unusable_file("key", key_file_, key.error());
  std::string contents = *cert + '\0' + *key;
  if (contents == contents_) return {};
  auto identity = tls::read_identity(cert_file_, key_file_);
  if (!identity) return identity.error();
  contents_ = std::move(contents);
  const auto next = std::make_shared<const tls::Identity>(std::move(*identity));
  const std::lock_guard lock{mutex_};
  last_ = next;
  return {};
}

std::shared_ptr<const tls::Identity> RenewableCertificate::current() {
  const std::lock_guard lock{mutex_};
  return last_;
}

}  // namespace quorate::net
