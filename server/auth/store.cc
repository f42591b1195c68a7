#include "server/auth/store.h"

#include <algorithm>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"

namespace quorate::auth {
namespace {

constexpr const char* kEnabledKey = "authEnabled";
constexpr const char* kRevisionKey = "authRevision";
constexpr AuthRevision kFirstRevision{1};

}  // namespace

Store::Store(TokenProvider& tokens, PasswordHash hash_password)
    : tokens_{tokens}, hash_password_{std::move(hash_password)} {
  bump_revision();
}

Status Store::restore(std::span<const Row> rows) {
  thread_checker_.check();
  Records records;
  for (const Row& row : rows) {
    if (Status added = add_row(row, records); !added) return added;
  }
  revision_ = records.revision.value_or(kFirstRevision);
  for (auto& [name, user] : records.users) {
    const User* known = find_user(name);
    const bool is_same = known != nullptr && known->password_hash == user.password_hash;
    user.password_since = is_same ? known->password_since : revision_;
  }
  users_ = std::move(records.users);
  roles_ = std::move(records.roles);
  is_enabled_ = records.is_enabled;
  permissions_.clear();
  tokens_.forget_all();
  holders_.clear();
  for (const auto& [name, user] : users_) {
    for (const std::string& role : user.roles) holders_[role].insert(name);
  }
  unsaved_ = Unsaved{};
  unsaved_.has_revision = !records.revision;
  return {};
}

Status Store::add_row(const Row& row, Records& records) {
  switch (row.bucket) {
    case Bucket::auth_users: {
      auto user = decode_user(row.key, row.value);
      if (!user) return user.error();
      records.users.insert_or_assign(std::string{row.key}, std::move(*user));
      return {};
    }
    case Bucket::auth_roles: {
      auto role = decode_role(row.key, row.value);
      if (!role) return role.error();
      records.roles.insert_or_assign(std::string{row.key}, std::move(*role));
      return {};
    }
    case Bucket::auth:
      break;
  }
  if (row.key == kEnabledKey) {
    const auto enabled = decode_enabled(row.value);
    if (!enabled) return enabled.error();
    records.is_enabled = *enabled;
  } else if (row.key == kRevisionKey) {
    const auto revision = decode_revision(row.value);
    if (!revision) return revision.error();
    records.revision = *revision;
  }
  return {};
}

std::vector<Store::Change> Store::take_changes() {
  thread_checker_.check();
  const Unsaved unsaved = std::exchange(unsaved_, Unsaved{});
  std::vector<Change> changes;
  for (const std::string& name : unsaved.users) {
    changes.push_back({Bucket::auth_users, name, std::nullopt});
    if (const User* user = find_user(name)) changes.back().value = encode_user(name, *user);
  }
  for (const std::string& name : unsaved.roles) {
    changes.push_back({Bucket::auth_roles, name, std::nullopt});
    const auto role = roles_.find(name);
    if (role != roles_.end()) changes.back().value = encode_role(name, role->second);
  }
  if (unsaved.has_enabled) {
    changes.push_back({Bucket::auth, kEnabledKey, std::string(1, is_enabled_ ? '\1' : '\0')});
  }
  if (unsaved.has_revision) {
    changes.push_back({Bucket::auth, kRevisionKey, encode_revision(revision_)});
  }
  return changes;
}

Status Store::apply(const etcdserverpb::AuthEnableRequest&) {
  thread_checker_.check();
  if (is_enabled_) return {};
  const User* root = find_user(kRoot);
  if (root == nullptr) return etcd_error::kRootUserMissing();
  if (!root->has_role(kRoot)) return etcd_error::kRootLacksRole();
  is_enabled_ = true;
  save_enabled();
  return {};
}

Status Store::apply(const etcdserverpb::AuthDisableRequest&) {
  thread_checker_.check();
  if (!is_enabled_) return {};
  is_enabled_ = false;
  save_enabled();
  bump_revision();
  tokens_.forget_all();
  return {};
}

etcdserverpb::AuthStatusResponse Store::respond(const etcdserverpb::AuthStatusRequest&) const {
  thread_checker_.check();
  etcdserverpb::AuthStatusResponse response;
  response.set_enabled(is_enabled_);
  response.set_authrevision(revision_.value());
  return response;
}

Result<std::string> Store::password_hash_of(std::string_view username) const {
  thread_checker_.check();
  if (!is_enabled_) return etcd_error::kAuthNotEnabled();
  const User* user = find_user(username);
  if (user == nullptr) return etcd_error::kWrongPassword();
  if (user->has_no_password) return no_password_user();
  return user->password_hash;
}

Result<std::string> Store::authenticate(const TokenRequest& request, Waiting waiting) {
  thread_checker_.check();
  if (!is_enabled_) return etcd_error::kAuthNotEnabled();
  const User* user = find_user(request.username);
  if (user == nullptr || user->has_no_password) return etcd_error::kWrongPassword();
  if (waiting == Waiting::nobody && !tokens_.is_kept()) return std::string{};
  return tokens_.assign(request);
}

bool Store::is_revoked(const Identity& login) const {
  if (login.revision >= revision_ || login.username.empty()) return false;
  const User* user = find_user(login.username);
  return user == nullptr || login.revision < user->password_since;
}

const User* Store::find_user(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second;
}

const UserPermissions* Store::permissions_of(std::string_view username) const {
  thread_checker_.check();
  if (const auto known = permissions_.find(username); known != permissions_.end()) {
    return &known->second;
  }
  const User* user = find_user(username);
  if (user == nullptr) return nullptr;
  return &permissions_.emplace(username, merge_permissions(*user)).first->second;
}

UserPermissions Store::merge_permissions(const User& user) const {
  std::vector<IntervalSet::Range> read;
  std::vector<IntervalSet::Range> write;
  for (const std::string& name : user.roles) {
    const auto role = roles_.find(name);
    if (role == roles_.end()) continue;  // root, which need not exist
    for (const Permission& permission : role->second.permissions) {
      const auto type = permission.type;
      const IntervalSet::Range range{permission.key, permission.range_end};
      if (type == PermissionType::read || type == PermissionType::read_write) read.push_back(range);
      if (type == PermissionType::write || type == PermissionType::read_write) {
        write.push_back(range);
      }
    }
  }
  return {user.has_role(kRoot), IntervalSet{read}, IntervalSet{write}, revision_};
}

void Store::remove_holder(const std::string& role, const std::string& user) {
  const auto holders = holders_.find(role);
  holders->second.erase(user);
  if (holders->second.empty()) holders_.erase(holders);
}

void Store::save_user(const std::string& name) {
  unsaved_.users.insert(name);
  permissions_.erase(name);
}

// Walks the role's users or the cached permissions, whichever are fewer: both can be many.
void Store::save_role(const std::string& name) {
  unsaved_.roles.insert(name);
  const auto holders = holders_.find(name);
  if (holders == holders_.end()) return;
  const Names& users = holders->second;
  if (users.size() < permissions_.size()) {
    for (const std::string& user : users) permissions_.erase(user);
  } else {
    std::erase_if(permissions_, [&](const auto& merged) { return users.contains(merged.first); });
  }
}

void Store::save_enabled() {
  unsaved_.has_enabled = true;
}

void Store::bump_revision() {
  revision_ = revision_.next();
  unsaved_.has_revision = true;
}

}  // namespace quorate::auth
