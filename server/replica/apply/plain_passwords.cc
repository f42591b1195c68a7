#include "server/replica/apply/plain_passwords.h"

#include <string>

#include "common/json/base64.h"
#include "common/version.h"
#include "server/auth/password/bcrypt.h"

namespace quorate::replica {
namespace {

constexpr std::string_view kHashOfNoPassword = "*";  // no password fits it

template <class Change>
std::optional<Request> hashed_copy(Change change, std::string_view cluster_version,
                                   const auth::Store::PasswordHash& hash) {
  const std::string& password = change.password();
  if (!change.hashedpassword().empty() || password.size() > auth::kPasswordBytesMax) return {};
  if (password.find('\0') != std::string::npos) {
    json::append_base64(kHashOfNoPassword, *change.mutable_hashedpassword());
    return change;
  }
  if (!password.empty() || minor_of(cluster_version) != 4) return {};
  const auto hashed = hash(password);
  if (!hashed) return {};
  json::append_base64(*hashed, *change.mutable_hashedpassword());
  return change;
}

}  // namespace

std::optional<Request> with_missing_hash(const Request& request, std::string_view cluster_version,
                                         const auth::Store::PasswordHash& hash) {
  if (const auto* add = std::get_if<etcdserverpb::AuthUserAddRequest>(&request)) {
    if (!add->options().no_password()) return hashed_copy(*add, cluster_version, hash);
  }
  if (const auto* change = std::get_if<etcdserverpb::AuthUserChangePasswordRequest>(&request)) {
    return hashed_copy(*change, cluster_version, hash);
  }
  return {};
}

}  // namespace quorate::replica
