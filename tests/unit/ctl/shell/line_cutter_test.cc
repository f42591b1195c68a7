#include "ctl/shell/io/line_cutter.h"

#include <string_view>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate::ctl;
using namespace std::string_view_literals;

namespace {

using Lines = std::vector<std::string>;

// Cuts the input into lines. A trailing "+" marks a line with a line end; "!" is a line that is not
// valid text.
Lines cut(std::string_view bytes) {
  LineCutter cutter;
  Lines lines;
  const auto add = [&](const std::optional<InputLine>& line) {
    if (!line) return;
    lines.push_back(line->error.empty() ? line->text + (line->is_whole ? "+" : "") : "!");
  };
  for (const char byte : bytes) add(cutter.take(byte));
  add(cutter.rest());
  return lines;
}

}  // namespace

TEST_CASE("bytes without a mark are cut and taken as they are") {
  CHECK(cut("").empty());
  CHECK(cut("\n") == Lines{"+"});
  CHECK(cut("one\r\n\ntwo") == Lines{"one\r+", "+", "two"});
  CHECK(cut("\xff\n\xfe\xff\n\xef\xbb\xbf\n") == Lines{"\xff+", "\xfe\xff+", "\xef\xbb\xbf+"});
}

TEST_CASE("a byte-order mark at the start is not part of the text") {
  CHECK(cut("\xef\xbb\xbfput a b\nget a\n") == Lines{"put a b+", "get a+"});
  CHECK(cut("\xef\xbb\xbf\n") == Lines{"+"});
  CHECK(cut("\xef\xbb\xbfonly") == Lines{"only"});
}

// U+010A and U+0A00 contain the byte 0x0A, but are not line ends.
TEST_CASE("UTF-16 with a mark is read in either byte order") {
  CHECK(cut("\xff\xfe"
            "a\0\n\0\x0a\x01\x00\x0a\n\0b\0"sv) == Lines{"a+", "\u010a\u0a00+", "b"});
  CHECK(cut("\xfe\xff"
            "\0a\0\n\x01\x0a\x0a\x00\0\n\0b"sv) == Lines{"a+", "\u010a\u0a00+", "b"});
  CHECK(cut("\xff\xfe\x3d\xd8\x00\xde\n\0"sv) == Lines{"\U0001f600+"});
}

TEST_CASE("half a character in UTF-16 is refused") {
  CHECK(cut("\xff\xfe"
            "a\0\n\0b"sv) == Lines{"a+", "!"});
  CHECK(cut("\xff\xfe\x3d\xd8\n\0b\0"sv) == Lines{"!"});
}
