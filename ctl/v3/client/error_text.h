// The text that an operator sees for an error.
#pragma once

#include <string>

#include "common/error.h"

namespace quorate::ctl::v3 {

// The message alone for an error of etcd or of the client: "etcdserver: key is not provided",
// "context deadline exceeded". For any other error: "rpc error: code = Unavailable desc = ...".
[[nodiscard]] std::string error_text(const Error& error);

}  // namespace quorate::ctl::v3
