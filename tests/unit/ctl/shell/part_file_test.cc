#include "ctl/shell/io/part_file.h"

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::ctl;

namespace {

std::string content(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream{path}.rdbuf();
  return text.str();
}

}  // namespace

TEST_CASE("a file appears under its name when it is finished, for its owner only") {
  const TempDir dir;
  const auto path = dir.path() / "x.db";
  auto file = PartFile::create(path.string());
  REQUIRE(file.has_value());
  REQUIRE(file->append("ab").has_value());
  CHECK(!std::filesystem::exists(path));
  REQUIRE(file->append("c").has_value());
  REQUIRE(file->finish().has_value());
  CHECK(content(path) == "abc");
  CHECK(std::distance(std::filesystem::directory_iterator{dir.path()}, {}) == 1);
  using std::filesystem::perms;
  CHECK(std::filesystem::status(path).permissions() == (perms::owner_read | perms::owner_write));
}

TEST_CASE("an unfinished file leaves nothing behind, and the old file stays") {
  const TempDir dir;
  const auto path = dir.path() / "x.db";
  std::ofstream{path} << "old";
  {
    auto file = PartFile::create(path.string());
    REQUIRE(file.has_value());
    REQUIRE(file->append("new").has_value());
  }
  CHECK(content(path) == "old");
  CHECK(std::distance(std::filesystem::directory_iterator{dir.path()}, {}) == 1);
}

TEST_CASE("two writers of one name each leave a whole file") {
  const TempDir dir;
  const auto path = dir.path() / "x.db";
  auto slow = PartFile::create(path.string());
  REQUIRE(slow->append("slow ").has_value());
  auto quick = PartFile::create(path.string());
  REQUIRE(quick->append("quick").has_value());
  REQUIRE(quick->finish().has_value());
  REQUIRE(slow->append("writer").has_value());
  CHECK(content(path) == "quick");
  REQUIRE(slow->finish().has_value());
  CHECK(content(path) == "slow writer");
}

TEST_CASE("the file of a killed writer is deleted by the next one") {
  const TempDir dir;
  const auto left = dir.path() / "x.db.a1B2c3.quorate.part";
  std::ofstream{left} << "half";
  REQUIRE(PartFile::create(dir.file("x.db")).has_value());
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE("the error for a file that cannot be created names its path") {
  const TempDir dir;
  const std::string path = (dir.path() / "nosuch" / "x.db").string();
  CHECK(PartFile::create(path).error().message ==
        "could not open " + path + ".part (open " + path + ".part: no such file or directory)");
}

TEST_CASE("a pipe is written to, not replaced") {
  const TempDir dir;
  const std::string path = (dir.path() / "pipe").string();
  REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
  const int reader = ::open(path.c_str(), O_RDONLY | O_NONBLOCK);
  auto file = PartFile::create(path);
  REQUIRE(file.has_value());
  REQUIRE(file->append("abc").has_value());
  REQUIRE(file->finish().has_value());
  char read[4] = "";
  CHECK(::read(reader, read, sizeof read) == 3);
  ::close(reader);
  CHECK(std::string_view{read} == "abc");
  CHECK(std::filesystem::is_fifo(path));
}

TEST_CASE("a symbolic link stays, and its target is replaced") {
  const TempDir dir;
  const auto link = dir.path() / "stdout";
  std::ofstream{dir.path() / "x.db"} << "old";
  std::filesystem::create_symlink("x.db", link);
  auto file = PartFile::create(link.string());
  REQUIRE(file.has_value());
  REQUIRE(file->append("new").has_value());
  REQUIRE(file->finish().has_value());
  CHECK(std::filesystem::is_symlink(link));
  CHECK(content(dir.path() / "x.db") == "new");
}
