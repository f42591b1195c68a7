// Text formatting that several printers share.
#pragma once

#include <string>
#include <string_view>

#include "common/text/shown.h"

namespace quorate::ctl {

// The bytes as \x66\x6f\x6f.
[[nodiscard]] std::string hex_bytes(std::string_view bytes);

}  // namespace quorate::ctl
