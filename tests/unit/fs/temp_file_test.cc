#include "common/fs/temp_file.h"

#include <filesystem>
#include <string>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

namespace quorate {
namespace {

TEST_CASE("appended bytes can be read, and the file has no name in the directory") {
  const TempDir dir;
  TempFile file;
  REQUIRE(file.create_in(dir.path()).has_value());
  REQUIRE(file.append("hello, ").has_value());
  REQUIRE(file.append("world").has_value());
  std::string text(5, '\0');
  REQUIRE(file.read(7, text).has_value());
  CHECK(text == "world");
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE("a read beyond the end reports that the end is lost") {
  const TempDir dir;
  TempFile file;
  REQUIRE(file.create_in(dir.path()).has_value());
  REQUIRE(file.append("short").has_value());
  std::string text(6, '\0');
  const Status status = file.read(0, text);
  REQUIRE(status.has_error());
  CHECK(status.error().code == Code::data_loss);
}

TEST_CASE("a directory that is not there is an error with the system's words") {
  const TempDir dir;
  TempFile file;
  const Status status = file.create_in(dir.path() / "missing");
  REQUIRE(status.has_error());
  CHECK(status.error().message == "creating a temporary file failed: No such file or directory");
}

TEST_CASE("temporary files go to TMPDIR, or else to the first directory that is writable") {
  const TempDir dir;
  CHECK(temp_directory("/chosen", dir.path()) == "/chosen");
  CHECK(temp_directory("", dir.path()) == dir.path());
  CHECK(temp_directory("", dir.path() / "missing") == temp_directory(""));
  if (::access("/var/tmp", W_OK) == 0) CHECK(temp_directory("") == "/var/tmp");
}

}  // namespace
}  // namespace quorate
