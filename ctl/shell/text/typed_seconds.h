// Durations such as 90s or 1h, in the places where etcdctl takes only a number of seconds.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "common/text/go_text.h"

namespace quorate::ctl {

// "1h" gives "3600". A part of a second counts as a whole one, so that nothing expires early.
// Returns any other text unchanged, for the caller's parser of numbers to accept or refuse.
[[nodiscard]] inline std::string as_seconds(std::string_view text) {
  const auto duration = parse_go_duration(text);
  if (!duration || duration->count() < 0) return std::string{text};
  return std::to_string(std::chrono::ceil<std::chrono::seconds>(*duration).count());
}

}  // namespace quorate::ctl
