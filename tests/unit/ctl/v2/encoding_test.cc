#include "ctl/v2/encoding.h"

#include <doctest/doctest.h>

using namespace quorate::ctl::v2;

// What etcdctl 3.4 sends for these keys.
TEST_CASE("paths are escaped as Go's net/url does it") {
  CHECK(escape_path("/d é$&+,:;=@%~!*()\"<>|^`") ==
        "/d%20%C3%A9$&+,:;=@%25~%21%2A%28%29%22%3C%3E%7C%5E%60");
}

TEST_CASE("forms are sorted by name, with plus signs for blanks") {
  CHECK(encode_form({{"value", "x y&z"}, {"ttl", "5"}}) == "ttl=5&value=x+y%26z");
  CHECK(encode_form({}).empty());
}

TEST_CASE("paths are cleaned, and keep a slash at their end") {
  CHECK(clean_path("/v2/keys") == "/v2/keys");
  CHECK(clean_path("/v2/keys/") == "/v2/keys/");
  CHECK(clean_path("/v2/keys//a/./b/../c") == "/v2/keys/a/c");
  CHECK(clean_path("x/") == "/x/");
  CHECK(clean_path("/..") == "/");
  CHECK(clean_path("") == "/");
}
