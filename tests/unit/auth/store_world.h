// An auth store with its dependencies, and a function for each common request.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/rng.h"
#include "proto/rpc.pb.h"
#include "server/auth/authorizer.h"
#include "server/auth/errors.h"
#include "server/auth/store.h"
#include "server/auth/tokens/simple_tokens.h"
#include "tests/unit/common/fake_clock.h"

namespace quorate::auth {

// Gives the same bytes for the same seed. For tests only.
class SeededSecrets final : public SecretSource {
 public:
  explicit SeededSecrets(std::uint64_t seed) : rng_{seed} {}
  void fill(std::span<unsigned char> bytes) override {
    for (unsigned char& byte : bytes) byte = static_cast<unsigned char>(rng_.below(256));
  }

 private:
  Rng rng_;
};

class FakeLeases final : public LeaseKeys {
 public:
  std::map<LeaseId, std::set<std::string, std::less<>>> keys;
  mutable std::size_t lookups = 0;

  [[nodiscard]] std::optional<std::string_view> first_key(LeaseId lease,
                                                          std::string_view from) const override;
  void visit_leases(FunctionRef<bool(LeaseId)> visit) const override;
};

struct StoreWorld {
  static Result<std::string> hash_of(std::string_view password) {
    return "hash of " + std::string{password};
  }

  FakeClock clock;
  SeededSecrets secrets{1};
  SimpleTokens tokens{clock, secrets, std::chrono::seconds{300}};
  Store store{tokens, hash_of};
  FakeLeases leases;
  Authorizer authorizer{store, leases};

  Status enable();
  Status disable();
  Status add_user(const std::string& name);  // with the password "pw"
  Status add_role(const std::string& name);
  Status grant_role(const std::string& user, const std::string& role);
  Status grant(const std::string& role, PermissionType type, const std::string& key,
               const std::string& range_end = {});

  // set_up() adds root, and each user with a role of the same name that has the user's grants. Then
  // it enables authentication.
  struct Grant {
    PermissionType type;
    std::string key;
    std::string range_end;
  };
  void set_up(const std::map<std::string, std::vector<Grant>>& users);

  [[nodiscard]] Identity as(const std::string& user) const { return {user, store.revision()}; }
};

[[nodiscard]] inline bool is_denied(const Status& status) {
  return !status && status.error() == etcd_error::kPermissionDenied();
}

inline constexpr PermissionType kRead = PermissionType::read;
inline constexpr PermissionType kWrite = PermissionType::write;
inline constexpr PermissionType kReadWrite = PermissionType::read_write;

}  // namespace quorate::auth
