#include "ctl/v2/commands/exec_words.h"

#include <doctest/doctest.h>

using namespace quorate::ctl::v2;
using Words = std::vector<std::string>;

TEST_CASE("exec-watch takes its key before -- or at the end") {
  const auto check = [](const Words& given, const Words& words, const char* key,
                        const Words& command) {
    const ExecWords split = split_exec_words(given, words);
    CHECK(split.key == key);
    CHECK(split.command == command);
  };
  check({"/a", "--", "sh", "-c", "env"}, {"/a", "sh", "-c", "env"}, "/a", {"sh", "-c", "env"});
  check({"-r", "/a", "--", "env"}, {"/a", "--", "env"}, "/a", {"env"});
  check({"sh", "-c", "env", "/a"}, {"sh", "-c", "env", "/a"}, "/a", {"sh", "-c", "env"});
  check({"--", "env", "/a"}, {"env", "/a"}, "/a", {"env"});
  check({"sh", "-c", "env", "--", "/a"}, {"sh", "-c", "env", "/a"}, "/a", {"sh", "-c", "env"});
}

TEST_CASE("exec-watch refuses a missing key or program") {
  CHECK(split_exec_words({}, {}).command.empty());
  CHECK(split_exec_words({"/a"}, {"/a"}).command.empty());
  CHECK(split_exec_words({"/a", "--"}, {"/a"}).command.empty());
}
