#include "common/dial/tls.h"

#include <boost/asio/ssl/context.hpp>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "common/text/pem_file.h"

namespace quorate::dial {
namespace {

namespace ssl = boost::asio::ssl;
using boost::system::error_code;

Error tls_error(const std::string& path, const error_code& error) {
  return {Code::invalid_argument, "tls: " + path + ": " + error.message()};
}

Status use_pair(ssl::context& context, const TlsSettings& settings) {
  auto cert = read_pem_file(settings.cert_file);
  if (!cert) return cert.error();
  auto key = read_pem_file(settings.key_file);
  if (!key) return key.error();
  error_code error;
  context.use_certificate_chain(boost::asio::buffer(*cert), error);
  if (error) return tls_error(settings.cert_file, error);
  context.use_private_key(boost::asio::buffer(*key), ssl::context::pem, error);
  if (error) return tls_error(settings.key_file, error);
  // OpenSSL accepts a key of another algorithm without an error: it takes it for a second pair's.
  if (SSL_CTX_check_private_key(context.native_handle()) != 1) {
    ERR_clear_error();
    return Error{
        Code::invalid_argument,
        "tls: " + settings.key_file + " is not the key of the certificate " + settings.cert_file};
  }
  return {};
}

Status trust(ssl::context& context, const std::string& ca_file) {
  error_code error;
  if (ca_file.empty()) {
    context.set_default_verify_paths(error);
    // If the system has no authorities, the handshake reports an unknown certificate.
    return {};
  }
  auto authorities = read_pem_file(ca_file);
  if (!authorities) return authorities.error();
  context.add_certificate_authority(boost::asio::buffer(*authorities), error);
  if (error) return tls_error(ca_file, error);
  // As in Go, every certificate in the file is trusted: intermediate certificates and the server's
  // own certificate too.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  return {};
}

}  // namespace

Result<TlsContext> make_tls_context(const TlsSettings& settings) {
  if (settings.cert_file.empty() != settings.key_file.empty()) {
    return Error{Code::invalid_argument,
                 "KeyFile and CertFile must both be present[key: " + settings.key_file +
                     ", cert: " + settings.cert_file + "]"};
  }
  auto context = std::make_shared<ssl::context>(ssl::context::tls_client);
  SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION);
  error_code error;
  context->set_verify_mode(settings.skip_verify ? ssl::verify_none : ssl::verify_peer, error);
  if (!settings.cert_file.empty()) {
    if (Status ok = use_pair(*context, settings); !ok) return ok.error();
  }
  // Loading the system's authorities takes tens of milliseconds.
  if (settings.skip_verify && settings.ca_file.empty()) return context;
  if (Status ok = trust(*context, settings.ca_file); !ok) return ok.error();
  return context;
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
