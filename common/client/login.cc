#include "common/client/login.h"

#include <algorithm>

#include "common/client/login_rule.h"
#include "common/json/base64.h"

namespace quorate::client {

Login::Login(Credentials credentials, std::vector<std::string> named, bool is_tls_configured)
    : credentials_{std::move(credentials)},
      named_{std::move(named)},
      is_tls_configured_{is_tls_configured} {}

Login Login::with_token(std::string token) const {
  Login login{{}, named_, is_tls_configured_};
  login.token_ = std::move(token);
  return login;
}

bool Login::is_withheld_from(const std::string& url) const {
  return (has_password() || !token_.empty()) && !may_send_login(url, named_, is_tls_configured_);
}

std::optional<std::string> Login::basic_authorization(const std::string& url) const {
  if (!has_password() || is_withheld_from(url)) return std::nullopt;
  std::string value = "Basic ";
  json::append_base64(credentials_.user + ':' + credentials_.newest_password(), value);
  return value;
}

// The connection decides whether there is TLS, whatever the scheme of a URL says.
Login Login::for_connection(const std::vector<std::string>& urls, bool has_tls) const {
  const auto may_get_it_plain = [&](const std::string& url) {
    return std::ranges::count(named_, url) > 0 ||
           may_send_login(is_local(url) ? "http://localhost" : "http://", named_,
                          is_tls_configured_);
  };
  return has_tls || std::ranges::all_of(urls, may_get_it_plain) ? *this : Login{};
}

}  // namespace quorate::client
