// Keeps passwords out of the log.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::config {

// The value of a flag or of a variable, with *** in place of a password. `name` may be spelled in
// any way: "--join-password", "ETCD_JOIN_PASSWORD", "join_pasword".
[[nodiscard]] std::string loggable(std::string_view name, std::string_view value);

// The same for "name=value".
[[nodiscard]] std::string loggable(std::string_view assignment);

// The same for a command line.
[[nodiscard]] std::vector<std::string> loggable(std::vector<std::string> words);

}  // namespace quorate::config
