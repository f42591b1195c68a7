#include "common/dial/tls.h"

#include <optional>

#include <boost/asio/ssl/context.hpp>
#include <openssl/ssl.h>

#include "common/fs/pem_file.h"
#include "common/tls/handshake.h"

namespace quorate::dial {
namespace {

namespace ssl = boost::asio::ssl;

// Owns a context together with the objects that its callback refers to.
struct ClientContext {
  std::optional<tls::Identity> identity;
  tls::CaBundle ca_bundle;
  ssl::context context{ssl::context::tls_client};
};

int show_identity(SSL* connection, void* owner) {
  const auto& own = *static_cast<const ClientContext*>(owner);
  return tls::show(*connection, *own.identity, own.ca_bundle) ? 1 : 0;
}

Result<tls::CaBundle> ca_bundle_of(const TlsSettings& settings) {
  if (settings.skip_verify && settings.ca_file.empty()) return tls::CaBundle{tls::Chain{}};
  return tls::read_ca_bundle(settings.ca_file);
}

}  // namespace

Result<TlsContext> make_tls_context(const TlsSettings& settings) {
  if (settings.cert_file.empty() != settings.key_file.empty()) {
    return Error{Code::invalid_argument,
                 settings.key_file.empty()
                     ? "the certificate " + settings.cert_file + " needs its key; give both files"
                     : "the key " + settings.key_file + " needs its certificate; give both files"};
  }
  std::optional<tls::Identity> identity;
  if (!settings.cert_file.empty()) {
    auto read = tls::read_identity(settings.cert_file, settings.key_file);
    if (!read) return read.error();
    identity = std::move(*read);
  }
  const auto ca_bundle = ca_bundle_of(settings);
  if (!ca_bundle) return ca_bundle.error();
  const auto owner = std::make_shared<ClientContext>(ClientContext{identity, *ca_bundle});
  SSL_CTX* context = owner->context.native_handle();
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, settings.skip_verify ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set1_cert_store(context, ca_bundle->get());
  if (identity) SSL_CTX_set_cert_cb(context, show_identity, owner.get());
  tls::install_verification(*context, nullptr);
  return TlsContext{owner, &owner->context};
}

Result<TlsContext> RenewableTlsContext::newest() {
  // Read the contents before making the context. If a file changes in between, the next call sees
  // the change.
  std::string contents;
  for (const std::string& file : {settings_.cert_file, settings_.key_file, settings_.ca_file}) {
    if (file.empty()) continue;
    if (const auto content = read_pem_file(file)) contents += *content;
    contents += '\0';
  }
  if (last_ != nullptr && contents == contents_) return last_;
  auto made = make_tls_context(settings_);
  if (!made) return last_ != nullptr ? Result<TlsContext>{last_} : made;
  if (const Status adjusted = adjust_(**made); !adjusted) return adjusted.error();
  contents_ = std::move(contents);
  last_ = *made;
  return made;
}

}  // namespace quorate::dial
