#include "server/v2store/path.h"

#include <string>
#include <vector>

#include <doctest/doctest.h>

using namespace quorate::v2store;

TEST_CASE("a path is cleaned as Go's path.Clean does it") {
  const std::vector<std::vector<std::string>> pairs{
      {"/1/a", "/1/a"},
      {"", "/"},
      {"/", "/"},
      {"//", "/"},
      {"a", "/a"},
      {"/a/", "/a"},
      {"/a//b", "/a/b"},
      {"/a/./b/.", "/a/b"},
      {"/a/../b", "/b"},
      {"/..", "/"},
      {"/../../a/..", "/"},
      {"/a/b/../../c", "/c"},
      {"/...", "/..."},
      {"/a/..b", "/a/..b"},
      {"/a /\xff", "/a /\xff"},
  };
  for (const auto& pair : pairs) {
    INFO(pair[0]);
    CHECK(clean_path(pair[0]) == pair[1]);
  }
}

TEST_CASE("a path has a name and a parent") {
  CHECK(name_of("/a/b") == "b");
  CHECK(parent_of("/a/b") == "/a");
  CHECK(parent_of("/a") == "/");
  CHECK(name_of("/") == "");
  CHECK(parent_of("/") == "/");
}

TEST_CASE("a path lies within itself and its ancestors, but not within similar names") {
  CHECK(is_within("/a/b", "/a"));
  CHECK(is_within("/a", "/a"));
  CHECK(is_within("/a", "/"));
  CHECK(!is_within("/ab", "/a"));
  CHECK(!is_within("/a", "/a/b"));
}

TEST_CASE("top_shared_with finds the deepest directory that a path shares with a text") {
  CHECK(top_shared_with("/a/b/c", "/a/b/d/e") == "/a/b");
  CHECK(top_shared_with("/a/b/c", "/a/b-d") == "/a/b");
  CHECK(top_shared_with("/a/bc", "/a/bd") == "/a");
  CHECK(top_shared_with("/a/b", "/a") == "/a");
  CHECK(top_shared_with("/ab", "/a") == "/");
  CHECK(top_shared_with("/a", "/ab") == "/a");
  CHECK(top_shared_with("/", "/ab") == "/");
}

TEST_CASE("a name with a leading underscore is hidden only from the directories above it") {
  CHECK(is_hidden_from("/a/_b", "/a"));
  CHECK(is_hidden_from("/a/_b/c", "/"));
  CHECK(is_hidden_from("/_a", "/"));
  CHECK(!is_hidden_from("/a/_b/c", "/a/_b"));
  CHECK(!is_hidden_from("/a/_b", "/a/_b"));
  CHECK(!is_hidden_from("/a/b_/c", "/a"));
}

TEST_CASE("the parts of a path come one by one") {
  PathParts parts{"/a/bc/d"};
  CHECK(parts.next() == "a");
  CHECK(parts.next() == "bc");
  CHECK(parts.so_far() == "/a/bc");
  CHECK(!parts.is_at_end());
  CHECK(parts.next() == "d");
  CHECK(parts.is_at_end());
  CHECK(parts.next().empty());
  CHECK(PathParts{"/"}.is_at_end());
}

TEST_CASE("a path is refused if storing it would take a multiple of its length") {
  CHECK(is_within_limits("/1/" + std::string(60'000, 'a')));
  CHECK(!is_within_limits("/1/" + std::string(kPathBytesMax, 'a')));
  std::string deep;
  for (std::size_t n = 0; n < kPathPartsMax; ++n) deep += "/a";
  CHECK(is_within_limits(deep));
  CHECK(!is_within_limits(deep + "/a"));
}
