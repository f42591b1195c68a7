#include "server/auth/password/password_checker.h"

#include <utility>

#include <openssl/crypto.h>

#include "common/json/base64.h"
#include "server/auth/errors.h"
#include "server/auth/password/bcrypt.h"

namespace quorate::auth {
namespace {

void wipe(std::string& password) {
  OPENSSL_cleanse(password.data(), password.size());
}

}  // namespace

PasswordChecker::PasswordChecker(const Options& options, SecretSource& secrets, Executor& worker,
                                 Executor& executor)
    : options_{options}, secrets_{secrets}, worker_{worker}, executor_{executor}, cache_{secrets} {}

void PasswordChecker::check(std::string username, std::string stored_hash, std::string password,
                            Checked done) {
  thread_checker_.check();
  // A script creates such a user if its variable is unset. The name alone must not log in.
  if (password.empty()) return done(false);
  Key key{std::move(username), cache_.digest(stored_hash, password)};
  if (cache_.knows(key.username, key.digest)) {
    wipe(password);
    return done(true);
  }
  if (waiting_ >= options_.waiting_max) return done(etcd_error::kTooManyRequests());
  ++waiting_;
  auto& requesters = checks_[key];
  requesters.push_back(std::move(done));
  if (requesters.size() > 1) return;
  // The worker must not use `this`, which may be destroyed by then. In that case it skips the hash.
  worker_.post([this, alive = std::weak_ptr{alive_}, &executor = executor_, key = std::move(key),
                hash = std::move(stored_hash), text = std::move(password)]() mutable {
    const bool fits = !alive.expired() && fits_hash(text, hash);
    wipe(text);
    executor.post([this, alive = std::move(alive), key = std::move(key), fits] {
      if (!alive.expired()) finish_check(key, fits);
    });
  });
}

void PasswordChecker::finish_check(const Key& key, bool fits) {
  thread_checker_.check();
  if (fits) cache_.remember(key.username, key.digest);
  auto requesters = checks_.extract(key);
  waiting_ -= requesters.mapped().size();
  for (Checked& done : requesters.mapped()) done(fits);
}

void PasswordChecker::hash(std::string password, Hashed done) {
  thread_checker_.check();
  if (waiting_ >= options_.waiting_max) return done(etcd_error::kTooManyRequests());
  ++waiting_;
  BcryptSalt salt;
  secrets_.fill(salt);
  worker_.post([this, alive = std::weak_ptr{alive_}, &executor = executor_,
                cost = options_.bcrypt_cost, salt, text = std::move(password),
                done = std::move(done)]() mutable {
    Result<std::string> hash = std::string{};
    if (!alive.expired()) hash = hash_password(text, cost, salt);
    wipe(text);
    executor.post(
        [this, alive = std::move(alive), hash = std::move(hash), done = std::move(done)]() mutable {
          if (alive.expired()) return;
          --waiting_;
          if (!hash) return done(hash.error());
          std::string encoded;
          json::append_base64(*hash, encoded);
          done(std::move(encoded));
        });
  });
}

}  // namespace quorate::auth
