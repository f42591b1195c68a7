#include "common/byte_order.h"

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("numbers are written and read in both byte orders, at any alignment") {
  std::string bytes = "x";
  append_big_endian(0x81'02'03'04'05'06'07'f8, bytes);
  CHECK(bytes == "x\x81\2\3\4\5\6\7\xf8");
  CHECK(get_big_endian<std::uint64_t>(&bytes[1]) == 0x81'02'03'04'05'06'07'f8);
  CHECK(get_big_endian<std::uint32_t>(&bytes[1]) == 0x81'02'03'04);
  CHECK(get_little_endian<std::uint32_t>(&bytes[1]) == 0x04'03'02'81);
  put_little_endian(std::uint16_t{0x01'fe}, &bytes[1]);
  put_big_endian(std::uint16_t{0x01'fe}, &bytes[3]);
  CHECK(bytes == "x\xfe\1\1\xfe\5\6\7\xf8");
}

TEST_CASE("a big-endian field of any size has a value") {
  CHECK(big_endian_value("") == 0);
  CHECK(big_endian_value("\1\xff") == 0x01'ff);
  CHECK(big_endian_value("\xff\1\2\3\4\5\6\7\x08") == 0x01'02'03'04'05'06'07'08);
}
