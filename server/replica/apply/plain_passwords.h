// etcd 3.4 writes a password into the log as it was typed, and every member hashes it. auth::Store
// does the same, except for two passwords:
//
// - The empty password. etcd 3.4 hashes it, so it logs in. From 3.5 on, no password logs in then.
// - A password with a NUL, which our bcrypt cannot hash. The entry must still succeed, or this
//   member's auth revision would lag, and etcd would refuse this member's writes.
#pragma once

#include <optional>
#include <string_view>

#include "server/auth/store.h"
#include "server/replica/apply/command.h"

namespace quorate::replica {

// If the request has such a password, returns it with the hash to store. Otherwise nothing.
[[nodiscard]] std::optional<Request> with_missing_hash(const Request& request,
                                                       std::string_view cluster_version,
                                                       const auth::Store::PasswordHash& hash);

}  // namespace quorate::replica
