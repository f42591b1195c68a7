// Parses a lease id in an argument.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {

// The id is in hexadecimal, as the commands print it.
Outcome<std::int64_t> lease_id(const std::string& text);

}  // namespace quorate::ctl::v3
