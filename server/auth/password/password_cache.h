// Remembers successful logins, so that later logins check a fast digest instead of bcrypt.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "common/thread_checker.h"
#include "server/auth/lru_map.h"
#include "server/auth/secret_source.h"

namespace quorate::auth {

using Digest = std::array<unsigned char, 32>;

// Thread: main. Keeps one digest for each user and never the password. The digest covers a salt of
// this process, the stored hash and the password, so it stops matching when the hash changes.
class PasswordCache {
 public:
  static constexpr std::size_t kCountMax = 10'000;

  explicit PasswordCache(SecretSource& secrets, std::size_t count_max = kCountMax);

  // SHA-256. The same arguments give the same digest for the life of this cache.
  [[nodiscard]] Digest digest(std::string_view stored_hash, std::string_view password) const;

  [[nodiscard]] bool knows(std::string_view username, const Digest& digest);
  void remember(std::string_view username, const Digest& digest);

  [[nodiscard]] std::size_t size() const { return digests_.size(); }

 private:
  std::array<unsigned char, 32> salt_;
  std::size_t count_max_;
  LruMap<Digest> digests_;  // by user
  ThreadChecker thread_checker_;
};

}  // namespace quorate::auth
