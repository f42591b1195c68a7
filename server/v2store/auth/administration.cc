#include "server/v2store/auth/administration.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/json/writer.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/path.h"

namespace quorate::v2store {
namespace {

enum Status : int {
  kOk = 200,
  kCreated = 201,
  kBadRequest = 400,
  kForbidden = 403,
  kNotFound = 404,
  kConflict = 409,
};

std::string user_key(std::string_view name) {
  return std::string{kAuth}.append("/users/").append(name);
}
std::string role_key(std::string_view name) {
  return std::string{kAuth}.append("/roles/").append(name);
}
std::string enabled_key() {
  return std::string{kAuth}.append("/enabled");
}

// The user with full role records instead of role names.
json::Object with_roles(const UserRecord& user, const std::vector<json::Object>& roles) {
  return json::Object{}.add("user", user.name).add_unless_empty("roles", roles);
}

// The sorted names after granting and revoking, and the first name that conflicts.
struct Merged {
  NameList names{};
  std::optional<std::string> granted_twice{};
  std::optional<std::string> not_granted{};  // revoked without having been granted
};
Merged merge(const NameList& old, const NameList& grant, const NameList& revoke) {
  static const std::vector<std::string> kNone;
  const auto& present = old ? *old : kNone;
  std::set<std::string> names{present.begin(), present.end()};
  Merged merged;
  for (const std::string& name : grant ? *grant : kNone) {
    if (!names.insert(name).second) return {.granted_twice = name};
  }
  for (const std::string& name : revoke ? *revoke : kNone) {
    if (names.erase(name) == 0 && !merged.not_granted) merged.not_granted = name;
  }
  merged.names.emplace(names.begin(), names.end());
  return merged;
}

// Recipes for etcd revoke "/*" from the role guest, which starts without it here.
bool revokes_etcd_default(const RoleRequest& request) {
  const auto has_no_other = [](const NameList& list) {
    return !list || std::ranges::all_of(*list, [](const auto& each) { return each == "/*"; });
  };
  return request.role.name == kGuestRole && request.grant.is_empty() &&
         has_no_other(request.revoke.read) && has_no_other(request.revoke.write);
}

Plan refused(int status, const std::string& text) {
  return {{}, refusal(status, "auth: " + text)};
}

}  // namespace

Reply refusal(int status, std::string_view text) {
  return {status, json::Object{}.add("message", text).text()};
}

// ---- Enabling and disabling authentication

Reply Administration::show_enabled() {
  return {.body = json::Object{}.add("enabled", access_.is_enabled()).line()};
}

Plan Administration::enable() {
  if (access_.is_enabled()) return refused(kConflict, "already enabled");
  if (!access_.find_user(kRootRole)) {
    return refused(kConflict, "No root user available, please create one");
  }
  Plan plan;
  if (!access_.find_role(kGuestRole)) {
    // etcd grants every key here. The entry holds the whole record, so all members store the same.
    const std::vector<std::string> none;
    plan = create(role_key(kGuestRole),
                  to_json(RoleRecord{std::string{kGuestRole}, {none, none}}).text(), {});
  }
  std::ranges::move(change(enabled_key(), "true", {}).commands, std::back_inserter(plan.commands));
  return plan;
}

Plan Administration::disable() {
  if (!access_.is_enabled()) return refused(kConflict, "already disabled");
  return change(enabled_key(), "false", {});
}

// ---- Users

Reply Administration::list_users() {
  std::optional<std::vector<json::Object>> users;  // null if there are none
  for (const std::string& name : names_in("/users")) {
    const auto user = access_.find_user(name);
    if (!user) continue;
    std::vector<json::Object> roles;
    for (const std::string& role_name : user->roles.value_or(std::vector<std::string>{})) {
      if (auto role = access_.find_role(role_name)) roles.push_back(to_json(*role));
    }
    if (!users) users.emplace();
    users->push_back(with_roles(*user, roles));
  }
  return {.body = json::Object{}.add("users", users).line()};
}

Reply Administration::show_user(std::string_view name) {
  const auto user = access_.find_user(name);
  if (!user) return refused(kNotFound, "User " + std::string{name} + " does not exist.").reply;
  std::vector<json::Object> roles;
  for (const std::string& role_name : user->roles.value_or(std::vector<std::string>{})) {
    auto role = access_.find_role(role_name);
    if (!role) return refused(kNotFound, "Role " + role_name + " does not exist.").reply;
    roles.push_back(to_json(*role));
  }
  return {.body = with_roles(*user, roles).line()};
}

Plan Administration::put_user(const UserRequest& request, std::string hash) {
  const auto has_names = [](const NameList& list) { return list && !list->empty(); };
  const bool is_update = has_names(request.grant) || has_names(request.revoke);
  if (is_update && has_names(request.user.roles)) {
    return {{}, refusal(kBadRequest, "User JSON contains both roles and grant/revoke")};
  }
  const std::string& name = request.user.name;
  const auto old = access_.find_user(name);
  if (old && !has_names(request.user.roles)) return update_user(*old, request, std::move(hash));
  if (is_update) return refused(kNotFound, "User " + name + " does not exist.");
  if (request.user.password.empty()) {
    return refused(kBadRequest, "Cannot create user " + name + " with an empty password");
  }
  if (old) return refused(kConflict, "User " + name + " already exists.");
  UserRecord user{name, std::move(hash), request.user.roles};
  // Creating a user with roles gets the status of an update.
  const int status = has_names(user.roles) ? kOk : kCreated;
  add_root_role(user);
  const std::string value = to_json(user).text();
  user.password.clear();
  return create(user_key(name), value, {status, to_json(user).line()});
}

Plan Administration::update_user(const UserRecord& old, const UserRequest& request,
                                 std::string hash) {
  const Merged merged = merge(old.roles, request.grant, request.revoke);
  if (merged.granted_twice) {
    return refused(kConflict,
                   "Granting duplicate role " + *merged.granted_twice + " for user " + old.name);
  }
  if (merged.not_granted) {
    return refused(kConflict,
                   "Revoking ungranted role " + *merged.not_granted + " for user " + old.name);
  }
  if (hash.empty()) hash = old.password;
  UserRecord user{old.name, std::move(hash), merged.names};
  if (user == old && request.user.password.empty()) {
    return refused(kBadRequest, "User not updated. Use grant/revoke/password to update the user.");
  }
  const std::string value = to_json(user).text();
  user.password.clear();
  return change(user_key(user.name), value, {.body = to_json(user).line()});
}

Plan Administration::remove_user(std::string_view name) {
  if (name == kRootRole && access_.is_enabled()) {
    return refused(kForbidden, "Cannot delete root user while auth is enabled.");
  }
  Plan plan = remove(user_key(name));
  if (!access_.find_user(name)) {
    plan.reply = refused(kNotFound, "User " + std::string{name} + " does not exist").reply;
  }
  return plan;
}

// ---- Roles

Reply Administration::list_roles() {
  std::vector<std::string> names = names_in("/roles");
  names.emplace_back(kRootRole);
  std::ranges::sort(names);
  std::vector<json::Object> roles;
  for (const std::string& name : names) {
    if (const auto role = access_.find_role(name)) roles.push_back(to_json(*role));
  }
  return {.body = json::Object{}.add("roles", roles).line()};
}

Reply Administration::show_role(std::string_view name) {
  const auto role = access_.find_role(name);
  if (!role) return refused(kNotFound, "Role " + std::string{name} + " does not exist.").reply;
  return {.body = to_json(*role).line()};
}

Plan Administration::put_role(const RoleRequest& request) {
  const std::string& name = request.role.name;
  const bool is_update = !request.grant.is_empty() || !request.revoke.is_empty();
  if (is_update && !request.role.permissions.is_empty()) {
    return {{}, refusal(kBadRequest, "Role JSON contains both permissions and grant/revoke")};
  }
  if (name == kRootRole) {
    return refused(kForbidden, "Cannot modify role " + name + ": is root role.");
  }
  const auto old = access_.find_role(name);
  if (is_update) {
    if (!old) return refused(kNotFound, "Role " + name + " does not exist.");
    return update_role(*old, request);
  }
  if (old) return refused(kConflict, "Role " + name + " already exists.");
  const std::string value = to_json(request.role).text();
  return create(role_key(name), value, {kCreated, value + '\n'});
}

// Revoking a pattern that was never granted is not an error, unlike revoking a user's role.
Plan Administration::update_role(const RoleRecord& old, const RoleRequest& request) {
  const Merged read = merge(old.permissions.read, request.grant.read, request.revoke.read);
  const Merged write = merge(old.permissions.write, request.grant.write, request.revoke.write);
  if (read.granted_twice) {
    return refused(kConflict, "Granting duplicate read permission " + *read.granted_twice);
  }
  if (write.granted_twice) {
    return refused(kConflict, "Granting duplicate write permission " + *write.granted_twice);
  }
  const RoleRecord role{old.name, {read.names, write.names}};
  if (role == old && !revokes_etcd_default(request)) {
    return refused(kBadRequest, "Role not updated. Use grant/revoke to update the role.");
  }
  const std::string value = to_json(role).text();
  return change(role_key(role.name), value, {.body = value + '\n'});
}

Plan Administration::remove_role(std::string_view name) {
  if (name == kRootRole) {
    return refused(kForbidden, "Cannot modify role root: is root role.");
  }
  Plan plan = remove(role_key(name));
  if (!access_.find_role(name)) {
    plan.reply = refused(kNotFound, "Role " + std::string{name} + " doesn't exist.").reply;
  }
  return plan;
}

// ---- Commands

Plan Administration::with_directories() const {
  Plan plan;
  for (const std::string_view directory : {"", "/users", "/roles"}) {
    const std::string key = std::string{kAuth}.append(directory);
    if (store_.tree().find(key) != nullptr) continue;
    plan.commands.push_back({.operation = Operation::create, .key = key, .is_directory = true});
  }
  if (store_.tree().find(enabled_key()) == nullptr) {
    plan.commands.push_back(
        {.operation = Operation::create, .key = enabled_key(), .value = SharedBytes{"false"}});
  }
  return plan;
}

Plan Administration::create(std::string key, std::string value, Reply reply) const {
  // A record that cannot be parsed counts as missing, and is overwritten.
  if (store_.tree().find(key) != nullptr) return change(std::move(key), value, std::move(reply));
  Plan plan = with_directories();
  plan.commands.push_back(
      {.operation = Operation::create, .key = std::move(key), .value = SharedBytes{value}});
  plan.reply = std::move(reply);
  return plan;
}

Plan Administration::change(std::string key, std::string value, Reply reply) const {
  Plan plan = with_directories();
  const Node* node = store_.tree().find(key);
  plan.commands.push_back({.operation = Operation::compare_and_swap,
                           .key = std::move(key),
                           .value = SharedBytes{value},
                           .previous_index = node == nullptr ? EventIndex{} : node->modified});
  plan.reply = std::move(reply);
  return plan;
}

Plan Administration::remove(std::string key) const {
  Plan plan = with_directories();
  const Node* node = store_.tree().find(key);
  if (node == nullptr) return plan;
  plan.commands.push_back({.operation = Operation::compare_and_delete,
                           .key = std::move(key),
                           .previous_index = node->modified});
  return plan;
}

std::vector<std::string> Administration::names_in(std::string_view directory) {
  const auto node = store_.get(std::string{kAuth}.append(directory));
  const Directory* found = node ? as_directory(**node) : nullptr;
  std::vector<std::string> names;
  if (found == nullptr) return names;
  for (const Node& each : found->children) {
    if (!is_hidden_name(each.name())) names.emplace_back(each.name());
  }
  return names;
}

}  // namespace quorate::v2store
