// What --help, --version and the manual page say.
#pragma once

#include <string>
#include <string_view>

#include "server/config/config_error.h"

namespace quorate::config {

class FlagSet;

// The name by which the program was started, from argv[0]. If that is "etcd", the program calls
// itself etcd, and --version prints only etcd's four lines.
[[nodiscard]] std::string program_name(std::string_view path);

// The few lines that also follow a command line that could not be read.
[[nodiscard]] std::string usage_text(const std::string& program);

// Usage for standard error, all flags for standard output, as etcd does.
[[nodiscard]] ConfigError help_response(const FlagSet& flags, const std::string& program);
[[nodiscard]] ConfigError gateway_help_response(const std::string& program);
[[nodiscard]] ConfigError version_response(const std::string& program);

// The page quorate(1), in the language of man(7), with the same texts as the help.
[[nodiscard]] std::string manual_page();

}  // namespace quorate::config
