#include "server/auth/errors.h"

namespace quorate::auth {

// This and the next have no gRPC code of their own in etcd either.
Error no_password_user() {
  return {Code::unknown, "auth: authentication failed, password was given for no password user"};
}
Error password_too_long() {
  return {Code::unknown, "auth: a password cannot be longer than 72 bytes"};
}
Error password_with_zero() {
  return {Code::invalid_argument, "auth: a password cannot contain a NUL byte"};
}

Error invalid_options() {
  return {Code::unknown, "auth: invalid auth options"};
}
Error missing_key() {
  return {Code::unknown, "auth: missing key data"};
}
Error key_mismatch() {
  return {Code::unknown, "auth: public and private keys don't match"};
}
Error verify_only() {
  return {Code::unknown, "auth: token signing attempted with verify-only key"};
}

}  // namespace quorate::auth
