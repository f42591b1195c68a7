#include "common/text/clean_path.h"

#include <doctest/doctest.h>

#include "common/text/url_escape.h"

using namespace quorate;

TEST_CASE("paths are cleaned as Go's router cleans them") {
  for (const auto& [path, cleaned] :
       std::initializer_list<std::pair<std::string_view, std::string_view>>{
           {"", "/"},
           {"/", "/"},
           {"//", "/"},
           {"a", "/a"},
           {"/a/b", "/a/b"},
           {"/a/b/", "/a/b/"},
           {"//a/./b/../c/", "/a/c/"},
           {"/a//b///c", "/a/b/c"},
           {"/..", "/"},
           {"/../../a", "/a"},
           {"/a/..", "/"},
           {"/a/../", "/"},
           {"/a/b/..", "/a"},
           {"/a/.", "/a"},
           {"/a/./", "/a/"},
           {"/...", "/..."},
           {"/a/..b/.c", "/a/..b/.c"},
       }) {
    CAPTURE(path);
    CHECK(clean_path(path, TrailingSlash::kept) == cleaned);
    CHECK(clean_path(cleaned, TrailingSlash::kept) == cleaned);
    CHECK(is_clean_path(path) == (cleaned == path));
  }
}

TEST_CASE("escapes are decoded once, and malformed ones are refused") {
  CHECK(url_unescape("/%76ersion", PlusSign::kept).value() == "/version");
  CHECK(url_unescape("/%2e%2E/%2F%25%30%30", PlusSign::kept).value() == "/..//%00");
  CHECK(url_unescape("/a+b", PlusSign::kept).value() == "/a+b");
  CHECK(url_unescape("%00", PlusSign::kept).value() == std::string(1, '\0'));
  for (const std::string_view path : {"%", "/%4", "/%", "/%g0", "/%0g", "/%%41", "/%-1"}) {
    CAPTURE(path);
    CHECK_FALSE(url_unescape(path, PlusSign::kept).has_value());
  }
}
