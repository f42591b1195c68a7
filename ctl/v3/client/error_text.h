// The text that an operator sees for an error.
#pragma once

#include <string>
#include <string_view>

#include "common/error.h"

namespace quorate::ctl::v3 {

// True for the errors that etcd's API defines. etcd's client shows only their message.
[[nodiscard]] bool is_known_server_error(std::string_view message);

// The message alone for an error of etcd or of the client: "etcdserver: key is not provided",
// "context deadline exceeded". For any other error: "rpc error: code = Unavailable desc = ...".
[[nodiscard]] std::string error_text(const Error& error);

}  // namespace quorate::ctl::v3
