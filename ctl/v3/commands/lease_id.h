// A lease id in an argument, and in the output.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {

// The id is in hexadecimal, as the commands print it.
Outcome<std::int64_t> lease_id(const std::string& text);
[[nodiscard]] std::string lease_text(std::int64_t id);

}  // namespace quorate::ctl::v3
