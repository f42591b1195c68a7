#include "common/text/rfc3339.h"

#include <absl/time/time.h>

namespace quorate {

std::string rfc3339(Clock::Wall time) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E*SZ", absl::FromChrono(time), absl::UTCTimeZone());
}

Result<Clock::Wall> parse_rfc3339(std::string_view text) {
  const std::string whole{text};
  absl::Time time;
  if (absl::ParseTime(absl::RFC3339_full, whole, &time, nullptr) &&
      time >= absl::FromChrono(Clock::Wall::min()) &&
      time < absl::FromChrono(Clock::Wall::max()) + absl::Nanoseconds(1)) {
    return absl::ToChronoTime(time);
  }
  return Error{Code::invalid_argument, '"' + whole + "\" is not an RFC 3339 time"};
}

}  // namespace quorate
