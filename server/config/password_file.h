// The passwords in the files that flags name. A password is its file's first line, without a
// byte-order mark and the line end. Both functions wait for the disk, and throw std::runtime_error
// with a message that names the flag.
#pragma once

#include <string>

#include "server/config/tls_config.h"

namespace quorate::config {

// Drops the blanks around the password, as the prompt of quoratectl and etcdctl does. Otherwise
// root would get a password that no prompt can take.
[[nodiscard]] std::string root_password_of(const AuthConfig& auth);

// Keeps the blanks: the user exists already, and its password may have them.
[[nodiscard]] std::string read_join_password_file(const std::string& path);

}  // namespace quorate::config
