// Users and roles of the v2 API. They are stored as JSON under /2 in the v2 store, and clients see
// nearly the same JSON. They have nothing to do with the users of v3.
//
//   /2/closed      old data may have it; it has no meaning
//   /2/enabled     true
//   /2/users/ann   {"user":"ann","password":"$2a$10$..","roles":["ops"]}
//   /2/roles/ops   {"role":"ops","permissions":{"kv":{"read":["/app/*"],"write":["/app/*"]}}}
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/json/writer.h"

namespace quorate::v2store {

// A JSON list, or null. etcd tells null from an empty list: giving a user no roles counts as an
// update if its record had null.
using NameList = std::optional<std::vector<std::string>>;

struct UserRecord {
  std::string name{};
  std::string password{};  // bcrypt's hash; in requests the password itself
  NameList roles{};

  [[nodiscard]] bool has_role(std::string_view role) const;
  friend bool operator==(const UserRecord&, const UserRecord&) = default;
};

// Patterns of keys: "/a" matches that key alone, "/a*" every key with the prefix "/a".
struct Permissions {
  NameList read{};
  NameList write{};

  [[nodiscard]] bool is_empty() const;  // neither list has anything in it
  friend bool operator==(const Permissions&, const Permissions&) = default;
};

struct RoleRecord {
  std::string name{};
  Permissions permissions{};

  friend bool operator==(const RoleRecord&, const RoleRecord&) = default;
};

// The requests that create or change a user or a role.
struct UserRequest {
  UserRecord user{};
  NameList grant{};
  NameList revoke{};
};
struct RoleRequest {
  RoleRecord role{};
  Permissions grant{};
  Permissions revoke{};
};

// Without the password if that is empty.
[[nodiscard]] json::Object to_json(const UserRecord& user);
[[nodiscard]] json::Object to_json(const RoleRecord& role);

// Parses like Go's encoding/json: the first value in the text counts, field names match in any
// case, and unknown fields are ignored. Returns nothing if the text is not such a record.
[[nodiscard]] std::optional<UserRequest> parse_user(std::string_view json);
[[nodiscard]] std::optional<RoleRequest> parse_role(std::string_view json);

}  // namespace quorate::v2store
