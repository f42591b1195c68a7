// The requests about users.
#include <algorithm>
#include <utility>

#include "common/json/base64.h"
#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "server/auth/store.h"

namespace quorate::auth {

// Since etcd 3.5 the proposing member hashes the password. Before that, every member hashed it.
Result<std::string> Store::hash_for(const std::string& password,
                                    const std::string& encoded_hash) const {
  if (encoded_hash.empty() && !password.empty()) return hash_password_(password);
  std::string hash;
  if (json::decode_base64(encoded_hash, hash)) return no_password_user();  // etcd's error, too
  return hash;
}

Status Store::apply(const etcdserverpb::AuthUserAddRequest& request) {
  thread_checker_.check();
  if (request.name().empty()) return etcd_error::kUserEmpty();
  if (users_.contains(request.name())) return etcd_error::kUserExists();
  User user;
  user.has_no_password = request.options().no_password();
  if (!user.has_no_password) {
    auto hash = hash_for(request.password(), request.hashedpassword());
    if (!hash) return hash.error();
    user.password_hash = std::move(*hash);
  }
  user.password_since = revision_.next();
  users_.emplace(request.name(), std::move(user));
  save_user(request.name());
  bump_revision();
  return {};
}

Status Store::apply(const etcdserverpb::AuthUserDeleteRequest& request) {
  thread_checker_.check();
  if (is_enabled_ && request.name() == kRoot) return etcd_error::kInvalidAuthManagement();
  const auto removed = users_.extract(request.name());
  if (removed.empty()) return etcd_error::kUserNotFound();
  for (const std::string& role : removed.mapped().roles) remove_holder(role, request.name());
  save_user(request.name());
  bump_revision();
  tokens_.forget_user(request.name());
  return {};
}

Status Store::apply(const etcdserverpb::AuthUserChangePasswordRequest& request) {
  thread_checker_.check();
  const auto found = users_.find(request.name());
  if (found == users_.end()) return etcd_error::kUserNotFound();
  User& user = found->second;
  bool is_same = false;  // another issuer may have signed the tokens of a user without a password
  if (!user.has_no_password) {
    auto hash = hash_for(request.password(), request.hashedpassword());
    if (!hash) return hash.error();
    is_same = *hash == user.password_hash;
    user.password_hash = std::move(*hash);
  }
  save_user(request.name());
  bump_revision();  // even for the same hash, as on members of etcd
  if (is_same) return {};
  user.password_since = revision_;
  tokens_.forget_user(request.name());
  return {};
}

Status Store::apply(const etcdserverpb::AuthUserGrantRoleRequest& request) {
  thread_checker_.check();
  const auto found = users_.find(request.user());
  if (found == users_.end()) return etcd_error::kUserNotFound();
  if (request.role() != kRoot && !roles_.contains(request.role()))
    return etcd_error::kRoleNotFound();
  auto& roles = found->second.roles;
  const auto place = std::lower_bound(roles.begin(), roles.end(), request.role());
  if (place != roles.end() && *place == request.role()) return {};
  roles.insert(place, request.role());
  holders_[request.role()].insert(request.user());
  save_user(request.user());
  bump_revision();
  return {};
}

Status Store::apply(const etcdserverpb::AuthUserRevokeRoleRequest& request) {
  thread_checker_.check();
  if (is_enabled_ && request.name() == kRoot && request.role() == kRoot) {
    return etcd_error::kInvalidAuthManagement();
  }
  const auto found = users_.find(request.name());
  if (found == users_.end()) return etcd_error::kUserNotFound();
  if (!found->second.remove_role(request.role())) return etcd_error::kRoleNotGranted();
  remove_holder(request.role(), request.name());
  save_user(request.name());
  bump_revision();
  return {};
}

Result<etcdserverpb::AuthUserGetResponse> Store::respond(
    const etcdserverpb::AuthUserGetRequest& request) const {
  thread_checker_.check();
  const User* user = find_user(request.name());
  if (user == nullptr) return etcd_error::kUserNotFound();
  etcdserverpb::AuthUserGetResponse response;
  for (const std::string& role : user->roles) response.add_roles(role);
  return response;
}

etcdserverpb::AuthUserListResponse Store::respond(const etcdserverpb::AuthUserListRequest&) const {
  thread_checker_.check();
  etcdserverpb::AuthUserListResponse response;
  for (const auto& [name, user] : users_) response.add_users(name);
  return response;
}

}  // namespace quorate::auth
