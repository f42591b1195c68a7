// Signed tokens (RFC 7519) with etcd's claims: username, revision, exp. They need no stored state,
// so every member with the same keys accepts them, and a token cannot be revoked.
#pragma once

#include <chrono>
#include <cstddef>

#include "common/clock.h"
#include "common/thread_checker.h"
#include "server/auth/jwt/signing_key.h"
#include "server/auth/lru_map.h"
#include "server/auth/token_provider.h"

namespace quorate::auth {

class JwtTokens final : public TokenProvider {
 public:
  static constexpr std::size_t kTokenBytesMax = 8192;
  static constexpr std::size_t kVerifiedMax = 4096;

  JwtTokens(const Clock& clock, SigningKey key, std::chrono::nanoseconds ttl)
      : clock_{clock}, key_{std::move(key)}, ttl_{ttl} {}

  [[nodiscard]] std::string make_prefix() override { return {}; }
  [[nodiscard]] Result<std::string> assign(const TokenRequest& request) override;
  [[nodiscard]] Result<std::string> sign(std::string token) const override;
  [[nodiscard]] bool is_kept() const override { return false; }
  [[nodiscard]] std::optional<Identity> check(std::string_view token,
                                              AuthRevision current) override;
  [[nodiscard]] Index known_after(std::string_view) const override { return {}; }
  // A new password or a deleted user raises the auth revision, which makes older tokens stale.
  void forget_user(std::string_view) override {}
  void forget_all() override {}

 private:
  // The claims of a token with a valid signature.
  struct Claims {
    Identity identity;
    double not_before;  // seconds since 1970, like `expires`
    double expires;
  };

  [[nodiscard]] std::optional<Claims> verify(std::string_view token) const;

  const Clock& clock_;
  SigningKey key_;
  std::chrono::nanoseconds ttl_;
  // Caches valid tokens, because verifying a signature costs as much as hundreds of puts.
  LruMap<Claims> verified_;
  ThreadChecker thread_checker_;
};

}  // namespace quorate::auth
