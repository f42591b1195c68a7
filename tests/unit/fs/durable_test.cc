#include "common/fs/durable.h"

#include <string>

#include <doctest/doctest.h>

#include "common/fs/posix_disk.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/fs/crash_at_every_step.h"

namespace quorate {
namespace {

using sim::FakeDisk;

constexpr const char* kFile = "/member/file";

TEST_CASE("a crash in write_durably leaves the old content or the new one") {
  const std::string before(1500, 'o');  // several sectors, so that a write can tear
  const std::string after(2500, 'n');
  crash_at_every_step([&](FakeDisk& disk) { disk.put(kFile, before); },
                      [&](FakeDisk& disk) { return write_durably(disk, kFile, after).has_value(); },
                      [&](FakeDisk& disk, bool is_done) {
                        const std::string found = disk.bytes(kFile);
                        CHECK((found == after || (!is_done && found == before)));
                      });
}

TEST_CASE("a file survives a power cut once create_durably has succeeded") {
  crash_at_every_step([](FakeDisk&) {},
                      [](FakeDisk& disk) { return create_durably(disk, kFile, "new").has_value(); },
                      [](FakeDisk& disk, bool is_done) {
                        if (is_done) CHECK(disk.bytes(kFile) == "new");
                      });
}

TEST_CASE("a file that moves into a new directory has one name after a crash") {
  crash_at_every_step([](FakeDisk& disk) { disk.put(kFile, "data"); },
                      [](FakeDisk& disk) {
                        return make_dir_durably(disk, "/member/kept") &&
                               rename_durably(disk, kFile, "/member/kept/file");
                      },
                      [](FakeDisk& disk, bool is_done) {
                        CHECK(disk.has(kFile) != disk.has("/member/kept/file"));
                        if (is_done) CHECK(!disk.has(kFile));
                      });
}

TEST_CASE("read_small_file reads up to its limit, and tells a missing file from an empty one") {
  const TempDir dir;
  PosixDisk disk;
  const std::string path = dir.file("file");
  CHECK(!read_small_file(disk, path).value());
  for (const std::size_t size : {0U, 1U, 4095U, 4096U, 4097U, 10'000U}) {
    const std::string content = std::string(size / 2, 'a') + std::string(size - size / 2, 'b');
    REQUIRE(write_durably(disk, path, content).has_value());
    CHECK(read_small_file(disk, path).value() == content);
    CHECK(read_small_file(disk, path, 4096).value() == content.substr(0, 4096));
  }
  CHECK(remove_durably(disk, path).has_value());
  CHECK(remove_durably(disk, path).has_value());
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE("system_reason gives the end of a disk's error in Go's spelling") {
  const TempDir dir;
  PosixDisk disk;
  const Status written = write_durably(disk, dir.file("a: b/file"), "");
  CHECK(system_reason(written.error()) == "no such file or directory");
}

TEST_CASE("parent_of names a directory that can be opened") {
  CHECK(parent_of("a") == ".");
  CHECK(parent_of("a/b/") == "a");
  CHECK(parent_of("/a") == "/");
}

}  // namespace
}  // namespace quorate
