// Setting the password that a user already has keeps its hash, so that it is not taken for a
// change.
#pragma once

#include <string>

#include "server/auth/password/password_checker.h"

namespace quorate::auth {

// Like PasswordChecker::hash(), but yields `stored_hash` if the password matches it. That is empty
// for a new user. `done` may run before this returns.
void hash_unless_same(PasswordChecker& passwords, const std::string& username,
                      const std::string& stored_hash, const std::string& password,
                      PasswordChecker::Hashed done);

}  // namespace quorate::auth
