#include "common/text/hex.h"

#include <doctest/doctest.h>

#include "common/text/hex_digit.h"

using namespace quorate;

TEST_CASE("ids print as lower case hexadecimal without padding") {
  CHECK(to_hex(MemberId{0x8e9e05c52164694d}) == "8e9e05c52164694d");
  CHECK(to_hex(ClusterId{0x00ab}) == "ab");
  CHECK(to_hex(std::uint64_t{0}) == "0");
  CHECK(to_hex(UINT64_MAX) == "ffffffffffffffff");
}

TEST_CASE("ids are read back in either case; anything else is refused") {
  CHECK(parse_hex("8e9e05c52164694d").value() == 0x8e9e05c52164694d);
  CHECK(parse_hex("AB").value() == 0xab);
  CHECK(parse_hex("00000000000000ab").value() == 0xab);
  for (const char* text : {"", "0x1", "-1", "1g", " 1", "1 ", "000000000000000ab"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_hex(text).has_value());
  }
}

TEST_CASE("two digits of either case are a byte") {
  CHECK(hex_byte("2fz") == '/');
  CHECK(hex_byte("Fa") == '\xfa');
  CHECK(hex_byte("09") == '\t');
  for (const char* text : {"", "1", "1g", "G1", "/0", "0:", "@0", "0`", "+1", "\xc1\xe1"}) {
    CAPTURE(text);
    CHECK_FALSE(hex_byte(text).has_value());
  }
}
