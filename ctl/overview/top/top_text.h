// One sample of `top`. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "ctl/overview/load.h"
#include "ctl/overview/screen.h"

namespace quorate::ctl::overview {

// At most `lines_max` lines, without line ends. `clock` is the time of day.
[[nodiscard]] std::vector<std::string> top_lines(const Load& load, const std::string& clock,
                                                 std::size_t lines_max, const Style& style);

}  // namespace quorate::ctl::overview
