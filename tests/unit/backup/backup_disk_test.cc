#include "server/backup/backup_disk.h"

#include <fstream>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

namespace quorate::backup {
namespace {

namespace fs = std::filesystem;

struct WrittenFile {
  WrittenFile() {
    REQUIRE(file->write(0, "ours").has_value());
    REQUIRE(file->sync().has_value());
  }

  TempDir dir;
  fs::path folder = dir.path() / "backups";
  fs::path path = folder / "file";
  std::shared_ptr<BackupDisk> disk = BackupDisk::open_folder(folder / "").value();
  std::unique_ptr<DiskFile> file = disk->open(path, Disk::Access::create).value();
};

TEST_CASE("the backup disk neither truncates nor replaces a file") {
  WrittenFile w;
  CHECK(w.disk->open(w.path, Disk::Access::create).error().code == Code::aborted);
  std::ofstream{w.folder / "other"} << "x";
  CHECK(w.disk->rename(w.folder / "other", w.path).error().code == Code::already_exists);
  CHECK(fs::file_size(w.path) == 4);
}

TEST_CASE("a sync fails if the file is not as its writer left it") {
  WrittenFile w;
  SUBCASE("the file is deleted") {
    fs::remove(w.path);
  }
  SUBCASE("the file is replaced by a copy") {
    fs::copy(w.path, w.folder / "copy");
    fs::rename(w.folder / "copy", w.path);
  }
  SUBCASE("the directory is renamed") {
    fs::rename(w.folder, w.dir.path() / "moved");
  }
  SUBCASE("the file is truncated") {
    fs::resize_file(w.path, 1);
    CHECK_FALSE(w.file->write(4, "more").has_value());
  }
  CHECK(w.file->sync().error().code == Code::aborted);
}

TEST_CASE("a removal does not reach a directory that has taken the place of the opened one") {
  WrittenFile w;
  fs::rename(w.folder, w.dir.path() / "moved");
  fs::copy(w.dir.path() / "moved", w.folder);
  (void)w.disk->remove(w.path);
  CHECK(fs::exists(w.path));
}

}  // namespace
}  // namespace quorate::backup
