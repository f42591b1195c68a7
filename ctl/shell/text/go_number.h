// Parses numbers in arguments.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/result.h"

namespace quorate::ctl {

// A sign is allowed, and a prefix like 0x is not.
Result<std::int64_t> parse_int(std::string_view text, int base);
Result<std::uint64_t> parse_uint(std::string_view text, int base);  // no sign

}  // namespace quorate::ctl
