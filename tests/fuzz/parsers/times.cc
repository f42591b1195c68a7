// Times and durations. An accepted value survives printing and parsing.
#include <ctime>

#include "common/text/go_text.h"
#include "common/text/rfc3339.h"
#include "common/text/typed_time.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

void compare_with_strptime(const std::string& text, Clock::Wall time) {
  std::tm parts{};
  const char* const end = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S%z", &parts);
  if (end == nullptr || *end != '\0') return;  // a fraction, or an offset with seconds
  const auto offset = parts.tm_gmtoff;
  ENSURE(::timegm(&parts) - offset == std::chrono::system_clock::to_time_t(time));
}

void check_times(std::string_view text) {
  const auto typed = parse_typed_time(text, Clock::Wall{std::chrono::seconds{1'798'117'500}});
  if (typed) ENSURE(parse_rfc3339(rfc3339(*typed)).value() == *typed);
  if (const auto time = parse_rfc3339(text)) {
    ENSURE(parse_rfc3339(rfc3339(*time)).value() == *time);
    ENSURE(!typed || *typed == *time);
    compare_with_strptime(std::string{text}, *time);
  }
  const auto typed_duration = parse_typed_duration(text);
  if (typed_duration) ENSURE(typed_duration->count() >= 0);
  if (const auto duration = parse_go_duration(text)) {
    ENSURE(parse_go_duration(go_duration(*duration)).value() == *duration);
    ENSURE(!typed_duration || *typed_duration == *duration);
  }
}

}  // namespace

Target times_target() {
  return {check_times,
          {"2026-11-22T21:49:26.036274678Z", "1677-09-21T00:12:44-01:30", "2262-04-11T23:47:16Z",
           "2026-12-24 14:05:07 +0100 CET", "Thu, 24 Dec 2026 14:05:00 GMT", "Dec 24 14:05:00",
           "Thu Dec 24 02:05:00 PM CET 2026", "since Thu 2026-12-24 14:05:00 UTC; 5min ago",
           "20261224T130500Z", "@1798117500.5", "Yesterday 4:05 +01", "\"An hour ago\"",
           "1 week 2 days", "1.5h30m2µs", "-2562047h47m16.854775808s"}};
}

}  // namespace quorate::fuzz
