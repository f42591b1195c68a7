// Who may do what through the v2 API. It reads users and roles from the keyspace for each question,
// as etcd does, and each reading counts in the statistics.
//
// A client without credentials is a guest: what it may do is what the role "guest" permits. One
// with a name gives a password, which the caller of this class checks.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "server/v2/auth/records.h"
#include "server/v2/store/store.h"

namespace quorate::v2store {

inline constexpr std::string_view kRootRole = "root";  // may do everything
inline constexpr std::string_view kGuestRole = "guest";

// The user "root" has the role of that name, whatever its record says.
void add_root_role(UserRecord& user);

// What a request does to a key.
struct KeyUse {
  enum class Kind : std::uint8_t { read, write };
  Kind kind = Kind::read;
  // Behind /v2/keys, as the client sent it: a slash at the end counts.
  std::string_view path{};
  bool is_recursive = false;
};

// Thread: main.
class Access {
 public:
  explicit Access(Store& store) : store_{store} {}

  // While it is off everybody may do everything, and nobody needs to be asked.
  [[nodiscard]] bool is_enabled();
  // The user of that name, with its password's hash to check against.
  [[nodiscard]] std::optional<UserRecord> find_user(std::string_view name);
  [[nodiscard]] std::optional<RoleRecord> find_role(std::string_view name);

  // `user`: who has logged in; none: a guest.
  [[nodiscard]] bool permits(const std::optional<UserRecord>& user, const KeyUse& use);
  // To change members, users and roles, and to look at the latter two.
  [[nodiscard]] static bool may_administer(const std::optional<UserRecord>& user) {
    return user && user->has_role(kRootRole);
  }

 private:
  std::optional<std::string_view> read(std::string_view directory, std::string_view name);

  Store& store_;
};

}  // namespace quorate::v2store
