// A password or a token, and the endpoints for which the operator has given it. Members advertise
// URLs that the operator has never seen, so the secret is private: a connection gets it only
// through this class, which applies may_send_login().
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace quorate::client {

struct Credentials {
  std::string user;
  std::string password;
  std::function<std::string()> reread_password{};  // set if the password's file may be replaced

  [[nodiscard]] std::string newest_password() const {
    return reread_password ? reread_password() : password;
  }
};

class Login {
 public:
  Login() = default;  // no login
  // `is_tls_configured` decides for a named endpoint whose scheme does not. Credentials without a
  // user are not a login.
  Login(Credentials credentials, std::vector<std::string> named, bool is_tls_configured = false);

  // A login for the same endpoints that has this token, and no password.
  [[nodiscard]] Login with_token(std::string token) const;

  [[nodiscard]] bool has_password() const { return !credentials_.user.empty(); }
  // True if there is a password or a token, and `url` does not get it.
  [[nodiscard]] bool is_withheld_from(const std::string& url) const;
  // The value of HTTP's Authorization header, if `url` gets the password.
  [[nodiscard]] std::optional<std::string> basic_authorization(const std::string& url) const;

 private:
  friend class Client;

  // This login, or none if a connection to one of `urls` may not get it.
  [[nodiscard]] Login for_connection(const std::vector<std::string>& urls, bool has_tls) const;

  Credentials credentials_;
  std::string token_;
  std::vector<std::string> named_;
  bool is_tls_configured_ = false;
};

}  // namespace quorate::client
