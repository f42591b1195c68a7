// Durations such as 90s or 7d, in the places where etcdctl takes only a number of seconds.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "common/text/typed_time.h"

namespace quorate::ctl {

inline constexpr std::chrono::nanoseconds kWaitMax = std::chrono::years{100};

// "1h" gives "3600". A part of a second counts as a whole one, so that nothing expires early.
// Returns any other text unchanged, for the caller's parser of numbers to accept or refuse.
[[nodiscard]] inline std::string as_seconds(std::string_view text) {
  const auto duration = parse_typed_duration(text.substr(text.starts_with('+') ? 1 : 0));
  if (!duration) return std::string{text};
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(*duration).count());
}

// Parses "30", "0.5" or "5m". The result can be added to the present time without an overflow.
[[nodiscard]] inline std::optional<std::chrono::nanoseconds> parse_wait(std::string_view text) {
  const bool is_number = text.find_first_not_of("0123456789.") == std::string_view::npos;
  const auto time = parse_typed_duration(std::string{text} + (is_number ? "s" : ""));
  if (!time) return std::nullopt;
  return std::min(*time, kWaitMax);
}

}  // namespace quorate::ctl
