#include "common/text/appender.h"

#include <cstdint>
#include <limits>

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("an appender adds text, characters and the longest numbers to its string") {
  std::string text = "a";
  Appender{text} << "b" << std::string_view{} << ' ' << std::numeric_limits<std::int64_t>::min()
                 << ' ' << std::numeric_limits<std::uint64_t>::max();
  CHECK(text == "ab -9223372036854775808 18446744073709551615");
}

TEST_CASE("an appender loses nothing when its string grows") {
  std::string text;
  std::string expected;
  {
    Appender out{text};
    for (std::size_t size = 1; size < 700; ++size) {
      const std::string chunk(size, static_cast<char>('a' + size % 26));
      out << size << chunk;
      REQUIRE(out.back() == chunk.back());
      expected += std::to_string(size) + chunk;
    }
  }
  CHECK(text == expected);
}
