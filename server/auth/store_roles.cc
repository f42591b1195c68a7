// The requests about roles and their permissions.
#include <algorithm>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "server/auth/grant.h"
#include "server/auth/store.h"

namespace quorate::auth {
namespace {

constexpr std::string_view kOpenEnd{"\0", 1};

auto with_key(std::vector<Permission>& permissions, const std::string& key) {
  return std::ranges::equal_range(permissions, key, {}, &Permission::key);
}

// etcd compares the new range only with the first permission that has the same key. If a later one
// is equal, etcd adds a duplicate, and both count. We do the same: stored bytes must be etcd's.
void grant(std::vector<Permission>& permissions, Permission granted) {
  const auto same_key = with_key(permissions, granted.key);
  if (!same_key.empty() && same_key.front().range_end == granted.range_end) {
    same_key.front().type = granted.type;
    return;
  }
  permissions.insert(same_key.end(), std::move(granted));
}

}  // namespace

Status Store::apply(const etcdserverpb::AuthRoleAddRequest& request) {
  thread_checker_.check();
  if (request.name().empty()) return etcd_error::kRoleEmpty();
  if (roles_.contains(request.name())) return etcd_error::kRoleExists();
  roles_.emplace(request.name(), Role{});
  save_role(request.name());
  bump_revision();
  return {};
}

Status Store::apply(const etcdserverpb::AuthRoleDeleteRequest& request) {
  thread_checker_.check();
  if (is_enabled_ && request.role() == kRoot) return etcd_error::kInvalidAuthManagement();
  if (roles_.erase(request.role()) == 0) return etcd_error::kRoleNotFound();
  save_role(request.role());
  if (const auto holders = holders_.extract(request.role())) {
    for (const std::string& name : holders.mapped()) {
      users_.at(name).remove_role(request.role());
      save_user(name);
    }
  }
  bump_revision();
  return {};
}

Status Store::apply(const etcdserverpb::AuthRoleGrantPermissionRequest& request) {
  thread_checker_.check();
  if (Status valid = check_grant(request); !valid) return valid;
  const auto& perm = request.perm();
  const auto found = roles_.find(request.name());
  if (found == roles_.end()) return etcd_error::kRoleNotFound();
  grant(found->second.permissions,
        {static_cast<PermissionType>(perm.permtype()), perm.key(), perm.range_end()});
  save_role(request.name());
  bump_revision();
  return {};
}

Status Store::apply(const etcdserverpb::AuthRoleRevokePermissionRequest& request) {
  thread_checker_.check();
  const auto found = roles_.find(request.role());
  if (found == roles_.end()) return etcd_error::kRoleNotFound();
  auto& permissions = found->second.permissions;
  const auto revoked = std::ranges::remove(with_key(permissions, request.key()),
                                           request.range_end(), &Permission::range_end);
  if (revoked.empty()) return etcd_error::kPermissionNotGranted();
  permissions.erase(revoked.begin(), revoked.end());
  save_role(request.role());
  bump_revision();
  return {};
}

Result<etcdserverpb::AuthRoleGetResponse> Store::respond(
    const etcdserverpb::AuthRoleGetRequest& request) const {
  thread_checker_.check();
  const auto found = roles_.find(request.role());
  if (found == roles_.end()) return etcd_error::kRoleNotFound();
  etcdserverpb::AuthRoleGetResponse response;
  if (request.role() == kRoot) {
    // Role root may do everything, whatever was granted to it. etcd shows that since 3.6.
    authpb::Permission& everything = *response.add_perm();
    everything.set_permtype(authpb::Permission::READWRITE);
    everything.set_range_end(std::string{kOpenEnd});
    return response;
  }
  for (const Permission& permission : found->second.permissions) {
    authpb::Permission& perm = *response.add_perm();
    perm.set_permtype(static_cast<authpb::Permission::Type>(permission.type));
    perm.set_key(permission.key);
    perm.set_range_end(permission.range_end);
  }
  return response;
}

etcdserverpb::AuthRoleListResponse Store::respond(const etcdserverpb::AuthRoleListRequest&) const {
  thread_checker_.check();
  etcdserverpb::AuthRoleListResponse response;
  for (const auto& [name, role] : roles_) response.add_roles(name);
  return response;
}

}  // namespace quorate::auth
