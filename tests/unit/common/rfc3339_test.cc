#include "common/text/rfc3339.h"

#include <cstdint>
#include <limits>
#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"

using namespace quorate;

namespace {

Clock::Wall at(std::int64_t nanoseconds) {
  return Clock::Wall{std::chrono::nanoseconds{nanoseconds}};
}

}  // namespace

TEST_CASE("a moment is written in UTC with as many digits of a second as it has") {
  CHECK(rfc3339(at(0)) == "1970-01-01T00:00:00Z");
  CHECK(rfc3339(at(1'795'384'166'036'274'678)) == "2026-11-22T21:49:26.036274678Z");
  CHECK(rfc3339(at(1'795'384'166'030'000'000)) == "2026-11-22T21:49:26.03Z");
  CHECK(rfc3339(at(1'795'384'160'000'000'000)) == "2026-11-22T21:49:20Z");
  CHECK(rfc3339(at(-1)) == "1969-12-31T23:59:59.999999999Z");
}

TEST_CASE("a written time is read back, in every year") {
  using Limits = std::numeric_limits<std::int64_t>;
  Rng rng{1};
  for (int n = 0; n < 10'000; ++n) {
    const auto time = at(rng.between(Limits::min(), Limits::max()));
    REQUIRE(parse_rfc3339(rfc3339(time)).value() == time);
  }
  for (const std::int64_t count : {Limits::min(), Limits::max()}) {
    CHECK(parse_rfc3339(rfc3339(at(count))).value() == at(count));
  }
  CHECK(rfc3339(at(Limits::min())) == "1677-09-21T00:12:43.145224192Z");
  CHECK(rfc3339(at(Limits::max())) == "2262-04-11T23:47:16.854775807Z");
}

TEST_CASE("an offset from UTC is subtracted") {
  const auto utc = parse_rfc3339("2026-11-22T21:49:26.5Z").value();
  CHECK(parse_rfc3339("2026-11-22T22:49:26.5+01:00").value() == utc);
  CHECK(parse_rfc3339("2026-11-22T18:19:26.5-03:30").value() == utc);
  CHECK(parse_rfc3339("2026-11-23T00:19:26.500000000999+02:30").value() == utc);
}

TEST_CASE("a text that is not a valid time is refused") {
  for (const std::string text :
       {"", "2026", "2026-11-22", "2026-11-22 21:49:26Z", "2026-11-22T21:49:26",
        "2026-13-22T21:49:26Z", "2026-02-30T21:49:26Z", "2026-11-22T24:00:00Z",
        "2026-11-22T21:60:26Z", "2026-11-22T21:49:61Z", "2026-11-22T21:49:26.Z", "infinite-future",
        "infinite-past", "-026-11-22T21:49:26Z", "1677-09-21T00:12:43.145224191Z",
        "2262-04-11T23:47:16.854775808Z", "0001-01-01T00:00:00Z", "9999-01-01T00:00:00Z"}) {
    INFO(text);
    CHECK(!parse_rfc3339(text).has_value());
  }
}
