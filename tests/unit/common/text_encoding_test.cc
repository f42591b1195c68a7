#include "common/text/text_encoding.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace std::string_literals;

TEST_CASE("text is read in each encoding that its first bytes announce") {
  for (const std::string& bytes :
       {"a\n\xc3\xa9\xf0\x9f\x98\x80"s, "\xef\xbb\xbf\x61\n\xc3\xa9\xf0\x9f\x98\x80"s,
        "\xff\xfe\x61\0\n\0\xe9\0\x3d\xd8\0\xde"s, "\xfe\xff\0\x61\0\n\0\xe9\xd8\x3d\xde\0"s}) {
    CHECK(decode_text(bytes).value() == "a\n\xc3\xa9\xf0\x9f\x98\x80");
  }
  CHECK(decode_text("").value().empty());
}

TEST_CASE("bytes that are not text are refused with their line") {
  CHECK(decode_text("a\nb\xe9\n").error().message ==
        "line 2: this is not UTF-8; save the file in that encoding");
  CHECK(decode_text("\xff\xfe\x61\0\x61"s).error().message ==
        "line 1: incomplete UTF-16 character");
  CHECK(decode_text("\xff\xfe\n\0\x3d\xd8"s).error().message ==
        "line 2: incomplete UTF-16 character");
  CHECK(decode_text("\xff\xfe\0\xde\0\xd8"s).error().message ==
        "line 1: incomplete UTF-16 character");
}
