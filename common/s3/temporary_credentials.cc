#include "common/s3/temporary_credentials.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/fs/text_file.h"
#include "common/json/reader.h"
#include "common/s3/responses.h"
#include "common/text/comma_list.h"
#include "common/text/rfc3339.h"

namespace quorate::s3 {
namespace {

constexpr Clock::Wall::duration kRenewalLead = std::chrono::minutes{5};  // leaves time for retries
constexpr std::chrono::seconds kRenewalTimeout{2};
constexpr std::chrono::seconds kRenewalPause{30};  // after a failure
constexpr std::chrono::minutes kLifetimeUntold{15};
constexpr std::chrono::hours kLifetimeMax{24};

bool fits_header(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

Error refusal_of_issuer(const Issuer& issuer, const std::string& token,
                        const http::Response& response) {
  const int status = response.head.status;
  std::string code = xml_text(response.body, "ErrorResponse.Error.Code");
  std::string message = xml_text(response.body, "ErrorResponse.Error.Message");
  if (!issuer.is_sts()) {
    const auto body = json::Value::parse(response.body);
    code = body["code"].text() + body["Code"].text();
    message = body["message"].text() + body["Message"].text();
    if (!body.exists()) message = response.body;  // the agent of EKS sends plain text
  }
  // STS says InvalidIdentityToken also while it cannot reach the identity provider.
  const bool may_pass = status >= 500 || status == 408 || status == 429 ||
                        code == "IDPCommunicationError" || code == "InvalidIdentityToken" ||
                        code.starts_with("Throttling");
  const std::string own = fmt::format("{}{}{}{}{}", status, code.empty() ? "" : " ", code,
                                      message.empty() ? "" : ": ", message);
  return {may_pass ? Code::unavailable : Code::unauthenticated,
          name_of(issuer) + " returned no credentials (" + quotable(own, {token}) + ')'};
}

}  // namespace

std::string name_of(const Issuer& issuer) {
  return (issuer.is_sts() ? "STS at " : "the container credentials endpoint at ") +
         issuer.address.host;
}

Result<std::string> read_token(const Issuer& issuer) {
  const auto text = issuer.token_file.empty() ? Result<std::string>{issuer.token}
                                              : read_text_file(issuer.token_file);
  const std::string subject = "the token for " + name_of(issuer);
  if (!text) {
    return Error{Code::unauthenticated, subject + " cannot be read: " + text.error().message};
  }
  std::string token{trimmed(*text)};
  if (!fits_header(token) || (token.empty() && !issuer.token_file.empty())) {
    return Error{Code::unauthenticated, subject + " must be one line of text"};
  }
  return token;
}

// AssumeRoleWithWebIdentity is not signed. The token goes into the body, which proxies do not log.
http::Request request_to(const Issuer& issuer, const std::string& token) {
  http::Request request{.target = issuer.address.path.empty() ? "/" : issuer.address.path};
  if (!issuer.address.query.empty()) request.target += '?' + issuer.address.query;
  if (!issuer.is_sts()) {
    if (!token.empty()) request.headers.push_back({"Authorization", token});
    return request;
  }
  request.method = "POST";
  request.headers.push_back({"Content-Type", "application/x-www-form-urlencoded"});
  request.body = fmt::format(
      "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}"
      "&WebIdentityToken={}",
      http::form_escaped(issuer.role), http::form_escaped(issuer.session_name),
      http::form_escaped(token));
  return request;
}

Result<Issued> parse_issued(const Issuer& issuer, const std::string& token,
                            const http::Response& response, Clock::Wall now) {
  if (response.head.status / 100 != 2) return refusal_of_issuer(issuer, token, response);
  const auto field = [&](const std::string& name) {
    const std::string path =
        "AssumeRoleWithWebIdentityResponse.AssumeRoleWithWebIdentityResult.Credentials." + name;
    return std::string{trimmed(issuer.is_sts() ? xml_text(response.body, path.c_str())
                                               : json::Value::parse(response.body)[name].text())};
  };
  Issued issued{{field("AccessKeyId"), field("SecretAccessKey"),
                 field(issuer.is_sts() ? "SessionToken" : "Token")},
                kLifetimeUntold};
  const Credentials& keys = issued.credentials;
  // The body is not quoted, because it may hold a secret that we have failed to find.
  if (keys.id.empty() || keys.secret.empty() || !fits_header(keys.id + keys.token)) {
    return Error{Code::unavailable, "the response of " + name_of(issuer) + " has no credentials"};
  }
  if (const auto expiry = parse_rfc3339(field("Expiration"))) {
    const Clock::Wall there = time_of(response.head).value_or(now);
    issued.lifetime = std::clamp<Clock::Wall>(*expiry, there, there + kLifetimeMax) - there;
  }
  return issued;
}

Result<Credentials> CredentialCache::get(const Issuer& issuer, Clock::Steady now, Fetch fetch) {
  std::string source =
      fmt::format("{}{} {} {} {}", issuer.address.origin.text(), issuer.address.path, issuer.role,
                  issuer.session_name, issuer.token_file);
  if (source != source_ || now >= expires_at_) credentials_.reset();
  source_ = std::move(source);
  is_new_ = false;
  if (credentials_ && now < renew_at_) return *credentials_;
  const auto issued = fetch(credentials_ ? std::optional{now + kRenewalTimeout} : std::nullopt);
  if (!issued) {
    renew_at_ = now + kRenewalPause;
    if (!credentials_ || issued.error().code == Code::cancelled) return issued.error();
    return *credentials_;
  }
  is_new_ = true;
  credentials_ = issued->credentials;
  expires_at_ = now + issued->lifetime;
  renew_at_ = expires_at_ - std::min(kRenewalLead, issued->lifetime / 2);
  return *credentials_;
}

bool CredentialCache::reject() {
  credentials_.reset();
  return !is_new_;
}

}  // namespace quorate::s3
