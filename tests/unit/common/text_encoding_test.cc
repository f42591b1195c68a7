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

TEST_CASE("UTF-16 without a mark, and UTF-32, are refused with advice") {
  for (const std::string& bytes : {"a\0b\0"s, "\0a\0b"s, "\xff\xfe\0\0a\0\0\0"s}) {
    CHECK(decode_text(bytes, {.keeps_other_bytes = true}).error().message ==
          "line 1: NUL bytes are not text; use UTF-8, or UTF-16 with a byte-order mark");
  }
  CHECK(decode_text("put a \0"s).value() == "put a \0"s);
}

TEST_CASE("line ends and later marks stay unless an option says otherwise") {
  const std::string text = "a\r\r\nb\r\r\ufeffc\ufeff\r";
  CHECK(decode_text(text).value() == text);
  CHECK(decode_text(text, {.unifies_line_ends = true, .drops_later_marks = true}).value() ==
        "a\nb\n\nc\ufeff\n");
  CHECK(decode_text("a\r\xe9", {.unifies_line_ends = true}).error().message.starts_with("line 2"));
}

TEST_CASE("a stream may be cut at any byte") {
  for (const std::string& bytes :
       {"\ufeffa\r\n\U0001f600"s, "\xff\xfe\x61\0\r\0\n\0\x3d\xd8\0\xde"s}) {
    TextDecoder decoder{{.unifies_line_ends = true}};
    std::string text;
    for (const char& byte : bytes) REQUIRE(decoder.decode({&byte, 1}, text).has_value());
    REQUIRE(decoder.decode({}, text).has_value());
    CHECK(text == "a\n\U0001f600");
  }
}
