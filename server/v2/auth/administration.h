// What requests to /v2/auth answer and change. Nothing is changed here: a plan says which commands
// to propose, and what to answer once they are applied.
//
// A change is only applied if its record is still the one that the plan was made from. If a plan's
// last command fails with key_exists, key_not_found or compare_failed, somebody else was faster:
// plan again. (etcd lets the later of two changes win and forgets the other.)
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "server/v2/auth/access.h"
#include "server/v2/auth/records.h"

namespace quorate::v2store {

// An HTTP answer, of type application/json. Those that refuse are {"message":".."}.
struct Reply {
  int status = 200;
  std::string body{};
};

struct Plan {
  // In this order; they lack id and time. All but the last make what may be there by then: if they
  // fail with key_exists, go on.
  std::vector<Command> commands{};
  Reply reply{};
};

// Thread: main.
class Administration {
 public:
  explicit Administration(Store& store) : store_{store}, access_{store} {}

  [[nodiscard]] Reply show_enabled();
  [[nodiscard]] Plan enable();
  [[nodiscard]] Plan disable();

  [[nodiscard]] Reply list_users();
  [[nodiscard]] Reply show_user(std::string_view name);
  // PUT: makes a user or changes one. `hash` belongs to the request's password; empty if it has
  // none.
  [[nodiscard]] Plan put_user(const UserRequest& request, std::string hash);
  [[nodiscard]] Plan remove_user(std::string_view name);

  [[nodiscard]] Reply list_roles();
  [[nodiscard]] Reply show_role(std::string_view name);
  [[nodiscard]] Plan put_role(const RoleRequest& request);
  [[nodiscard]] Plan remove_role(std::string_view name);

 private:
  Plan update_user(const UserRecord& old, const UserRequest& request, std::string hash);
  Plan update_role(const RoleRecord& old, const RoleRequest& request);

  // Plans that begin with what makes the directories, if they are missing.
  Plan with_directories() const;
  Plan create(std::string key, std::string value, Reply reply) const;
  Plan change(std::string key, std::string value, Reply reply) const;
  Plan remove(std::string key) const;
  [[nodiscard]] std::vector<std::string> names_in(std::string_view directory);

  Store& store_;
  Access access_;
};

// {"message":"TEXT"}
[[nodiscard]] Reply refusal(int status, std::string_view text);

}  // namespace quorate::v2store
