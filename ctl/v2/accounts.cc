#include "ctl/v2/accounts.h"

#include "common/json/writer.h"
#include "ctl/v2/encoding.h"
#include "ctl/v2/json_body.h"

namespace quorate::ctl::v2 {
namespace {

std::string auth_path(std::string_view kind, const std::string& name) {
  return escape_path(
      clean_path("/v2/auth/" + std::string{kind} + (name.empty() ? "" : "/" + name)));
}

Call json_call(std::string path, const json::Object& body) {
  return {.method = "PUT",
          .path = std::move(path),
          .query = {},
          .body = body.text(),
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
  std::vector<std::string> names;
  for (const json::Value& each : json::Value::parse(body)[list].elements()) {
    names.push_back(each[member].text());
  }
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
  user.name = json::Value::parse(*body)["user"].text();
  user.roles = names_in(*body, "roles", "role");
  return user;
}

CallResult<void> set_password(Cluster& cluster, const std::string& name,
                              const std::string& password, Cluster::Instant until) {
  Call call = json_call(auth_path("users", name),
                        json::Object{}.add("password", password).add("user", name));
  call.masked_body = json::Object{}.add("password", "***").add("user", name).text();
  return order(cluster, call, until);
}

CallResult<void> change_user(Cluster& cluster, const std::string& name, Change change,
                             const std::vector<std::string>& roles, Cluster::Instant until) {
  const char* what = change == Change::grant ? "grant" : "revoke";
  return order(
      cluster,
      json_call(auth_path("users", name), json::Object{}.add(what, roles).add("user", name)),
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
  const auto object = json::Value::parse(*body);
  const json::Value keys = object["permissions"]["kv"];
  return Role{
      .name = object["role"].text(), .read = keys["read"].texts(), .write = keys["write"].texts()};
}

CallResult<void> add_role(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  return order(cluster, json_call(auth_path("roles", name), json::Object{}.add("role", name)),
               until);
}

CallResult<void> change_role(Cluster& cluster, Change change, const Role& patterns,
                             Cluster::Instant until) {
  const char* what = change == Change::grant ? "grant" : "revoke";
  json::Object keys;
  keys.add("read", patterns.read).add("write", patterns.write);
  json::Object body;
  body.add(what, json::Object{}.add("kv", keys)).add("role", patterns.name);
  return order(cluster, json_call(auth_path("roles", patterns.name), body), until);
}

CallResult<void> remove_role(Cluster& cluster, const std::string& name, Cluster::Instant until) {
  return order(cluster, {.method = "DELETE", .path = auth_path("roles", name)}, until);
}

CallResult<void> switch_auth(Cluster& cluster, bool is_on, Cluster::Instant until) {
  return order(cluster, {.method = is_on ? "PUT" : "DELETE", .path = "/v2/auth/enable"}, until);
}

}  // namespace quorate::ctl::v2
