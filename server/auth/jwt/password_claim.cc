#include "server/auth/jwt/password_claim.h"

#include <array>
#include <vector>

#include <openssl/sha.h>

#include "common/ensure.h"
#include "common/json/reader.h"
#include "server/auth/jwt/base64url.h"

namespace quorate::auth {
namespace {

constexpr const char* kPasswordClaim = "password_id";

// The hash has a random salt that no token shows. So its digest does not help to guess passwords.
std::string password_id(const User& user) {
  const std::vector<unsigned char> hash(user.password_hash.begin(), user.password_hash.end());
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  ENSURE(SHA256(hash.data(), hash.size(), digest.data()) != nullptr);
  return encode_base64url(std::string(digest.begin(), digest.begin() + digest.size() / 2));
}

std::string claims_text(std::string_view token) {
  const auto dot = token.find('.');
  if (dot == std::string_view::npos) return {};
  token.remove_prefix(dot + 1);
  return decode_base64url(token.substr(0, token.find('.'))).value_or("");
}

}  // namespace

std::string with_password_claim(std::string_view token, const User& user) {
  std::string claims = claims_text(token);
  ENSURE(claims.ends_with('}'));
  claims.pop_back();
  claims += std::string{",\""} + kPasswordClaim + "\":\"" + password_id(user) + "\"}";
  return std::string{token.substr(0, token.find('.') + 1)} + encode_base64url(claims);
}

bool is_login_revoked(const Store& store, const Identity& login, std::string_view token) {
  if (!store.is_revoked(login)) return false;
  const User* const user = store.find_user(login.username);
  if (user == nullptr) return true;
  const json::Value claims = json::Value::parse(claims_text(token));
  return claims[kPasswordClaim].as<std::string>() != password_id(*user);
}

}  // namespace quorate::auth
