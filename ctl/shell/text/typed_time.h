// Parses a date and time as people type it.
#pragma once

#include <string_view>

#include "common/clock.h"
#include "common/result.h"

namespace quorate::ctl {

// "2026-12-24 14:05", optionally with seconds and their fraction, and with a T for the blank. The
// time is local unless Z, UTC or an offset such as +01:00 or +0100 follows. A local time that a
// change of the clocks skipped or repeated is an error.
[[nodiscard]] Result<Clock::Wall> parse_typed_time(std::string_view text);

}  // namespace quorate::ctl
