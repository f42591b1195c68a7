// Moments as RFC 3339 writes them, the way Go's encoding/json does: UTC, as many digits of the
// second as it takes.
#pragma once

#include <string>
#include <string_view>

#include "common/clock.h"
#include "common/result.h"

namespace quorate {

// "2026-11-22T21:49:26.036274678Z"
[[nodiscard]] std::string rfc3339(Clock::Wall time);

// Any offset from UTC is understood, and digits beyond nanoseconds are dropped. An error also for
// moments that a clock cannot show: it reaches from September 1677 to April 2262.
[[nodiscard]] Result<Clock::Wall> parse_rfc3339(std::string_view text);

}  // namespace quorate
