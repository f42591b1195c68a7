#include "ctl/shell/io/child.h"

#include <filesystem>
#include <fstream>

#include <doctest/doctest.h>

#include "tests/unit/common/emulated.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::ctl;

namespace {

ChildEnd run(const std::vector<std::string>& words,
             const std::vector<std::string>& variables = {"PATH=/usr/bin:/bin"}) {
  EventLoop loop;
  const Child child{loop, words, variables};
  loop.run_until([&] { return child.end().has_value(); });
  return *child.end();
}

}  // namespace

TEST_CASE("a program's exit is described in Go's words") {
  CHECK(run({"true"}).error.empty());
  CHECK(run({"true"}).status == 0);
  CHECK(run({"sh", "-c", "exit 7"}).error == "exit status 7");
  CHECK(run({"sh", "-c", "exit 7"}).status == 7);
  CHECK(run({"sh", "-c", "kill -9 $$"}).error == "signal: killed");
  CHECK(run({"sh", "-c", "kill -9 $$"}).status == 255);
}

// qemu turns vfork into fork, so posix_spawn cannot report why a program did not start.
TEST_CASE("a program that cannot be started counts as ended" * doctest::skip(is_emulated())) {
  CHECK(run({"nosuchprogram"}).error ==
        "exec: \"nosuchprogram\": executable file not found in $PATH");
  CHECK(run({"/nosuch/program"}).error == "fork/exec /nosuch/program: no such file or directory");
  CHECK(run({"/"}).error == "fork/exec /: permission denied");
  CHECK(run({"nosuchprogram"}).status == 1);
}

TEST_CASE("a script saved in a form that the system does not run is explained" *
          doctest::skip(is_emulated())) {
  const quorate::TempDir dir;
  const std::string path = dir.file("script.sh");
  const auto end_of_script = [&](const std::string& text) {
    std::ofstream{path, std::ios::binary} << text;
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    const std::string error = run({path}).error;
    const std::string begin = "fork/exec " + path + ": ";
    return error.starts_with(begin) ? error.substr(begin.size()) : error;
  };
  CHECK(end_of_script("#!/bin/sh\nexit 3\n") == "exit status 3");
  CHECK(end_of_script("#!/bin/sh\r\nexit 3\r\n") ==
        "no such file or directory (its first line ends in a carriage return: save it with "
        "Unix line endings)");
  CHECK(end_of_script("\xef\xbb\xbf#!/bin/sh\nexit 3\n") ==
        "exec format error (it begins with a byte-order mark: save it as UTF-8 without one)");
  CHECK(end_of_script("exit 3\n") ==
        "exec format error (a script begins with a line like #!/bin/sh)");
}

TEST_CASE("a program sees the variables it is given, and an empty input") {
  CHECK(run({"sh", "-c", "test \"$A\" = 1 && ! read line"}, {"PATH=/usr/bin:/bin", "A=1"}).status ==
        0);
}

TEST_CASE("several programs at once are told apart") {
  EventLoop loop;
  const std::vector<std::string> variables{"PATH=/usr/bin:/bin"};
  const Child one{loop, {"sh", "-c", "exit 1"}, variables};
  const Child two{loop, {"sh", "-c", "exit 2"}, variables};
  loop.run_until([&] { return one.end() && two.end(); });
  CHECK(one.end()->status == 1);
  CHECK(two.end()->status == 2);
}

TEST_CASE("setting a variable replaces its earlier values") {
  std::vector<std::string> variables{"A=1", "B=2", "A=3", "AB=4"};
  set_variable(variables, "A", "5");
  CHECK(variables == std::vector<std::string>{"B=2", "AB=4", "A=5"});
}
