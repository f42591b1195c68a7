// Checks and hashes passwords on a worker thread, and calls back on the main thread.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/callback.h"
#include "common/executor.h"
#include "common/result.h"
#include "server/auth/password/password_cache.h"
#include "server/auth/secret_source.h"

namespace quorate::auth {

// Thread: main. Both executors must outlive the work posted to them. Results that arrive after the
// checker is destroyed are dropped.
class PasswordChecker {
 public:
  struct Options {
    unsigned bcrypt_cost = 10;
    std::size_t waiting_max = 256;  // pending callbacks; more fail with "too many requests"
  };

  PasswordChecker(const Options& options, SecretSource& secrets, Executor& worker,
                  Executor& executor);

  // Calls back with true if the password matches the user's stored hash. If the result is cached,
  // `done` runs before check() returns. Identical concurrent checks share one computation.
  using Checked = Callback<void(Result<bool>)>;
  void check(std::string username, std::string stored_hash, std::string password, Checked done);

  // Hashes a new password. The result is in base64, as a proposed request carries it.
  using Hashed = Callback<void(Result<std::string>)>;
  void hash(std::string password, Hashed done);

 private:
  struct Key {
    std::string username;
    Digest digest;
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  void finish_check(const Key& key, bool fits);

  Options options_;
  SecretSource& secrets_;
  Executor& worker_;
  Executor& executor_;
  PasswordCache cache_;
  std::map<Key, std::vector<Checked>> checks_;  // under way
  std::size_t waiting_ = 0;
  std::shared_ptr<const bool> alive_ = std::make_shared<bool>(true);  // posted work holds it weakly
  ThreadChecker thread_checker_;
};

}  // namespace quorate::auth
