#include "server/wiring/tasks/credential_monitor.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "common/text/utf8.h"
#include "server/auth/jwt/jwt_tokens.h"

namespace quorate {
namespace {

constexpr std::int64_t kSecondsOfDay = 86'400;
constexpr std::int64_t kWarningSecondsMax = 30 * kSecondsOfDay;

// Tools renew a short-lived certificate after about two thirds of its life. That is no reason to
// warn.
bool ends_soon(const net::Validity& validity, std::int64_t now) {
  const std::int64_t life = std::max<std::int64_t>(validity.not_after - validity.not_before, 0);
  return validity.not_after - now <= std::min(kWarningSecondsMax, life / 4);
}

}  // namespace

CredentialMonitor::CredentialMonitor(Runtime& runtime, const Listeners& listeners)
    : runtime_{runtime},
      listeners_{listeners},
      certificates_{certificate_files(runtime.config, listeners)},
      ends_{runtime.metrics.server.certificate_expiry} {
  if (auto options = auth::parse_token_options(runtime.config.auth.token)) {
    // A pipe gives its key only once.
    const auto is_rereadable = [](const std::string& path) {
      std::error_code ignored;
      return path.empty() || std::filesystem::is_regular_file(path, ignored);
    };
    if (is_rereadable(options->private_key_file) && is_rereadable(options->public_key_file)) {
      token_options_ = std::move(*options);
    }
  }
  if (token_options_.is_jwt) {
    if (auto texts = read_token_keys()) loaded_keys_ = std::move(*texts);
  }
  for (const CertificateFile& file : certificates_) tell_end(file);
  if (token_options_.is_jwt || !certificates_.empty()) worker_.emplace("credentials");
}

void CredentialMonitor::tick() {
  if (!worker_ || is_looking_.exchange(true)) return;
  worker_->post([this] {
    look();
    is_looking_ = false;
  });
}

void CredentialMonitor::look() {
  if (listeners_.client_tls != nullptr) report("client", net::renew_now(*listeners_.client_tls));
  report("peer", renew_peer_files());
  for (CertificateFile& file : certificates_) {
    // A new certificate without its key is not in use, so its date must not calm anybody.
    if (errors_[file.purpose].empty()) file.read();
    tell_end(file);
  }
  if (token_options_.is_jwt) look_at_token_keys();
}

// Outgoing connections read their files themselves. `dials_with_` only finds out if they can.
Status CredentialMonitor::renew_peer_files() {
  if (listeners_.peer_tls != nullptr) {
    if (Status renewed = net::renew_now(*listeners_.peer_tls); !renewed) return renewed;
  }
  const config::TlsConfig& tls = runtime_.config.peer_tls;
  if (tls.client_cert_file.empty()) return {};
  if (dials_with_) return dials_with_->renew();
  try {
    dials_with_.emplace(tls.client_cert_file,
                        tls.client_key_file.empty() ? tls.key_file : tls.client_key_file);
  } catch (const std::runtime_error& error) {
    return Error{Code::invalid_argument, error.what()};
  }
  return {};
}

Result<CredentialMonitor::KeyTexts> CredentialMonitor::read_token_keys() const {
  const auto read = [](const std::string& path) -> Result<std::string> {
    return path.empty() ? std::string{} : read_key_file(path);
  };
  auto secret = read(token_options_.private_key_file);
  if (!secret) return secret.error();
  auto shared = read(token_options_.public_key_file);
  if (!shared) return shared.error();
  return KeyTexts{std::move(*secret), std::move(*shared)};
}

// Half of an HMAC secret is a valid secret too. So only a content that two looks agree on counts.
void CredentialMonitor::look_at_token_keys() {
  const auto texts = read_token_keys();
  if (!texts) {
    seen_keys_.reset();
    tried_keys_.reset();
    return report("token", texts.error());
  }
  if (std::exchange(seen_keys_, *texts) != *texts) return;
  if (std::exchange(tried_keys_, *texts) != *texts) report("token", load_token_keys(*texts));
}

Status CredentialMonitor::load_token_keys(const KeyTexts& texts) {
  const auth::TokenOptions& options = token_options_;
  const bool is_new = loaded_keys_ != texts;
  for (const auto& [path, text] : {std::tie(options.private_key_file, texts.secret),
                                   std::tie(options.public_key_file, texts.shared)}) {
    if (!path.empty() && text.empty()) {
      return Error{Code::invalid_argument, "the key file " + path + " is empty"};
    }
  }
  auto key = auth::SigningKey::load(*auth::find_signing_method(options.sign_method), texts.secret,
                                    texts.shared);
  if (!key) return key.error();
  loaded_keys_ = texts;
  // The first look passes on unchanged keys too: the files may have changed during the start.
  runtime_.loop.post([this, is_new, fresh = std::move(*key)]() mutable {
    dynamic_cast<auth::JwtTokens&>(*runtime_.tokens).replace_key(std::move(fresh));
    if (is_new) runtime_.log.info("loaded the changed token keys");
  });
  return {};
}

void CredentialMonitor::report(const std::string& purpose, const Status& status) {
  const std::string error = status ? std::string{} : status.error().message;
  if (std::exchange(errors_[purpose], error) == error) return;
  if (status) {
    return runtime_.log.info("the credential files are usable again", {{"purpose", purpose}});
  }
  runtime_.log.warn(
      "a credential file cannot be used; its last valid content stays in use until you fix the "
      "file",
      {{"purpose", purpose}, {"error", error}});
}

// Warns once a day, and at the end itself.
void CredentialMonitor::tell_end(const CertificateFile& file) {
  if (file.content.empty()) return;
  ends_.with({mend_utf8(file.path), file.purpose})
      .set(static_cast<double>(file.content.front().not_after));
  const std::int64_t now =
      std::chrono::floor<std::chrono::seconds>(runtime_.clock.wall().time_since_epoch()).count();
  const auto first = std::ranges::find_if(
      file.content, [now](const net::Validity& each) { return ends_soon(each, now); });
  if (first == file.content.end()) return;
  const bool has_ended = first->not_after < now;
  Warning& last = warnings_[file.purpose + file.path];
  const bool is_same = last.not_after == first->not_after && last.has_ended == has_ended;
  if (is_same && now - last.time < kSecondsOfDay) return;
  last = {first->not_after, has_ended, now};
  runtime_.log.warn(has_ended
                        ? "a certificate has expired; replace its file, no restart is needed"
                        : "a certificate expires soon; replace its file, no restart is needed",
                    {{"purpose", file.purpose},
                     {"file", file.path},
                     {"subject", first->subject},
                     {"days-left", (first->not_after - now) / kSecondsOfDay}});
}

}  // namespace quorate
