#include "ctl/v2/accounts.h"

#include "ctl/v2/encoding.h"
#include "ctl/v2/json_body.h"

namespace quorate::ctl::v2 {
namespace {

std::string auth_path(std::string_view kind, const std::string& name) {
  return escape_path(
      clean_path("/v2/auth/" + std::string{kind} + (name.empty() ? "" : "/" + name)));
}

Call json_call(std::string path, const Json& body) {
  return {.method = "PUT",
          .path = std::move(path),
          .query = {},
          .body = body.dump(-1, ' ', false, Json::error_handler_t::replace),
          .content_type = "application/json"};
}

// Returns the body of a response with status 200 or 201.
CallResult<std::string> ask_for_body(Cluster& cluster, const Call& call, Cluster::Instant until) {
  auto response = cluster.ask(call, until);
  if (!response) return response.error();
  if (response->status == 200 || response->status == 201) return std::move(response->body);
  const std::string message = message_of(*response);
  if (message.empty()) return unexpected_status(*response);
  return CallError{message, {}, false};
}

CallResult<void> order(Cluster& cluster, const Call& call, Cluster::Instant until) {
  const auto body = ask_for_body(cluster, call, until);
  if (!body) return body.error();
  return {};
}

// The names in {"users":[{"user":"u1",...}]}.
std::vector<std::string> names_in(const std::string& body, const char* list, const char* member) {
  std::vector<Json> objects;
  read(parse_body(body), list, objects);
  std::vector<std::string> names;
  for (const Json& object : objects) read(object, member, names.emplace_back());
  return names;
}

}  // namespace

CallResult<std::vector<std::string>> list_users(Cluster& cluster, Cluster::Instant until) {
  const auto body = ask_for_body(cluster, {.path = auth_path("users", "")}, until);
  if (!body) return body.error();
  return names_in(*body, "users", "user");
}

CallResult<User> get_user(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  const auto body = ask_for_body(cluster, {.path = auth_path("users", name)}, until);
  if (!body) return body.error();
  User user;
  read(parse_body(*body), "user", user.name);
  user.roles = names_in(*body, "roles", "role");
  return user;
}

CallResult<void> set_password(Cluster& cluster, const std::string& name,
                              const std::string& password, Cluster::Instant until) {
  return order(cluster,
               json_call(auth_path("users", name), {{"user", name}, {"password", password}}),
               until);
}

CallResult<void> change_user(Cluster& cluster, const std::string& name, Change change,
                             const std::vector<std::string>& roles, Cluster::Instant until) {
  const char* what = change == Change::grant ? "grant" : "revoke";
  return order(cluster, json_call(auth_path("users", name), {{"user", name}, {what, roles}}),
               until);
}

CallResult<void> remove_user(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  return order(cluster, {.method = "DELETE", .path = auth_path("users", name)}, until);
}

CallResult<std::vector<std::string>> list_roles(Cluster& cluster, Cluster::Instant until) {
  const auto response = cluster.ask({.path = auth_path("roles", "")}, until);
  if (!response) return response.error();
  if (response->status != 200) return unexpected_status(*response);  // as etcdctl, here only
  return names_in(response->body, "roles", "role");
}

CallResult<Role> get_role(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  const auto body = ask_for_body(cluster, {.path = auth_path("roles", name)}, until);
  if (!body) return body.error();
  const Json object = parse_body(*body);
  Role role;
  Json permissions;
  Json keys;
  read(object, "role", role.name);
  read(object, "permissions", permissions);
  read(permissions, "kv", keys);
  read(keys, "read", role.read);
  read(keys, "write", role.write);
  return role;
}

CallResult<void> add_role(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  return order(cluster, json_call(auth_path("roles", name), {{"role", name}}), until);
}

CallResult<void> change_role(Cluster& cluster, Change change, const Role& patterns,
                             Cluster::Instant until) {
  const char* what = change == Change::grant ? "grant" : "revoke";
  const Json keys{{"read", patterns.read}, {"write", patterns.write}};
  return order(cluster,
               json_call(auth_path("roles", patterns.name),
                         {{"role", patterns.name}, {what, {{"kv", keys}}}}),
               until);
}

CallResult<void> remove_role(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  return order(cluster, {.method = "DELETE", .path = auth_path("roles", name)}, until);
}

CallResult<void> switch_auth(Cluster& cluster, bool is_on, Cluster::Instant until) {
  return order(cluster, {.method = is_on ? "PUT" : "DELETE", .path = "/v2/auth/enable"}, until);
}

}  // namespace quorate::ctl::v2
