// Timestamps in RFC 3339, as Go's encoding/json writes them: in UTC, and without trailing zeros in
// the fraction.
#pragma once

#include <string>
#include <string_view>

#include "common/clock.h"
#include "common/result.h"

namespace quorate {

// "2026-11-22T21:49:26.036274678Z"
[[nodiscard]] std::string rfc3339(Clock::Wall time);

// Accepts any offset from UTC, and drops digits beyond nanoseconds. Also fails for a time outside
// the clock's range, which is September 1677 to April 2262.
[[nodiscard]] Result<Clock::Wall> parse_rfc3339(std::string_view text);

}  // namespace quorate
