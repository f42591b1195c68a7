// Facts about the machine that start-up needs.
#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"

namespace quorate::config {

// The address of the interface that the default route goes out of, IPv4 if there is one.
// Error: there is no default route.
Result<std::string> default_host();

// Empty if the system has none.
[[nodiscard]] std::string host_name();

// How many files and sockets the process may have open (RLIMIT_NOFILE).
[[nodiscard]] std::uint64_t file_descriptors_max();

// Raises that limit as far as the process may, and returns it. The soft limit of 1024 that most
// processes start with protects programs that call select(2). Nothing here does, and the server
// starts no other programs, which would inherit the raised limit.
std::uint64_t raise_file_descriptors_max();

}  // namespace quorate::config
