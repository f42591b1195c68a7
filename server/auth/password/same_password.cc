#include "server/auth/password/same_password.h"

#include <utility>

#include "common/json/base64.h"
#include "server/auth/password/bcrypt.h"

namespace quorate::auth {

void hash_unless_same(PasswordChecker& passwords, const std::string& username,
                      const std::string& stored_hash, const std::string& password,
                      PasswordChecker::Hashed done) {
  // Only hash() refuses a password that is too long.
  if (stored_hash.empty() || password.size() > kPasswordBytesMax) {
    return passwords.hash(password, std::move(done));
  }
  passwords.check(
      username, stored_hash, password,
      [&passwords, stored_hash, password, done = std::move(done)](Result<bool> fits) mutable {
        if (!fits) return done(fits.error());
        if (!*fits) return passwords.hash(password, std::move(done));
        std::string encoded;
        json::append_base64(stored_hash, encoded);
        done(std::move(encoded));
      });
}

}  // namespace quorate::auth
