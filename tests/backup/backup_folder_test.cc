#include "server/backup/backup_folder.h"

#include <fstream>

#include <doctest/doctest.h>

#include "server/backup/open_history.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "server/wal/posix_disk.h"
#include "tests/backup/sample_backups.h"

namespace quorate::backup::testing {
namespace {

namespace fs = std::filesystem;
using Names = std::vector<std::string>;

TEST_CASE("a backup is a sound snapshot, named by member and time, that says where it is from") {
  SampleBackups b;
  const auto made = b.add(5, day(1));
  REQUIRE(made.has_value());
  CHECK(made->path.filename() == "a-20260102T000000Z.db");
  CHECK(made->bytes == fs::file_size(made->path));
  CHECK(datadir::SnapshotFile::open(made->path, datadir::HashCheck::on).has_value());
  const SnapshotInfo read = list_snapshots(b.path).value().at(0);
  CHECK(read.origin.history == kHistory);
  CHECK(read.origin.member == MemberId{2});
  CHECK(read.point.index == Index{5});
  CHECK(read.point.time == day(1));
}

TEST_CASE("retention removes the oldest backups of this history, and no other file") {
  SampleBackups b;
  REQUIRE(b.add(90, day(0), Occasion::schedule, kOtherHistory).has_value());
  for (int n = 1; n < 5; ++n) REQUIRE(b.add(n, day(n)).has_value());
  fs::copy(b.path / "a-20260102T000000Z.db", b.path / "a-before-upgrade.db");
  std::ofstream{b.path / "a-20250101T000000Z.db"} << "x";
  REQUIRE(b.folder.keep_newest(2).has_value());
  CHECK(b.names() == Names{"a-20250101T000000Z.db", "a-20260101T000000Z.db",
                           "a-20260104T000000Z.db", "a-20260105T000000Z.db",
                           "a-before-upgrade.db"});
  CHECK(b.folder.content().value().foreign_count == 2);
}

TEST_CASE("a backup from a clock in the future does not outlive newer states") {
  SampleBackups b;
  REQUIRE(b.add(1, day(3650)).has_value());
  REQUIRE(b.add(2, day(1)).has_value());
  REQUIRE(b.folder.keep_newest(1).has_value());
  CHECK(b.names() == Names{"a-20260102T000000Z.db"});
}

TEST_CASE("two histories that save in the same second keep both files") {
  SampleBackups b;
  REQUIRE(b.add(1, day(0)).has_value());
  REQUIRE(b.add(2, day(0), Occasion::schedule, kOtherHistory).has_value());
  CHECK(b.names() == Names{"a-20260101T000000Z.db", "a-20260101T000001Z.db"});
}

TEST_CASE("snapshots that follow gaps do not push out the scheduled ones") {
  SampleBackups b;
  REQUIRE(b.add(1, day(0)).has_value());
  for (int n = 1; n < 5; ++n) REQUIRE(b.add(n + 1, day(n), Occasion::gap).has_value());
  REQUIRE(b.folder.keep_newest(2).has_value());
  CHECK(b.names() ==
        Names{"a-20260101T000000Z.db", "a-20260104T000000Z.db", "a-20260105T000000Z.db"});
}

TEST_CASE("a backup that fails leaves nothing") {
  SampleBackups b;
  b.is_cancelled = true;
  CHECK_FALSE(b.add(1, day(1)).has_value());
  CHECK(b.names().empty());

  b.is_cancelled = false;
  std::ofstream{b.backend, std::ios::binary} << std::string(8192, 'x');
  CHECK_FALSE(b.folder.add(b.backend, Occasion::schedule, FakeClock{}, b.is_cancelled).has_value());
  CHECK(b.names().empty());
}

TEST_CASE("a data directory continues its history unless it is a copy") {
  SampleBackups b;
  wal::PosixDisk disk;
  HistorySettings settings{b.path, b.dir.path() / "id", origin_of(""), Index{10}, false};
  const auto id = [&] { return open_history(disk, settings).value().folder.origin().history; };
  const std::string first = id();
  REQUIRE(b.add(10, day(0), Occasion::schedule, first).has_value());
  CHECK(id() == first);

  SUBCASE("a copy from an earlier time") {
    settings.last_index = Index{9};
    CHECK(id() != first);
  }
  SUBCASE("a copy that runs beside the original") {
    const auto original = open_history(disk, settings);
    CHECK(id() != first);
  }
}

}  // namespace
}  // namespace quorate::backup::testing
