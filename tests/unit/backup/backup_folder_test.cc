#include "server/backup/backup_folder.h"

#include <fstream>

#include <doctest/doctest.h>

#include "common/fs/posix_disk.h"
#include "server/backup/open_history.h"
#include "server/datadir/snapshot/snapshot_file.h"
#include "tests/unit/backup/sample_backups.h"

namespace quorate::backup::testing {
namespace {

namespace fs = std::filesystem;
using Names = std::vector<std::string>;

TEST_CASE("a backup is a valid snapshot with its origin, named by member and time") {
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
  REQUIRE(b.add(90, day(0), Trigger::schedule, origin_of(kOtherHistory)).has_value());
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
  REQUIRE(b.add(2, day(0), Trigger::schedule, origin_of(kOtherHistory)).has_value());
  CHECK(b.names() == Names{"a-20260101T000000Z.db", "a-20260101T000001Z.db"});
}

TEST_CASE("snapshots that follow gaps do not push out the scheduled ones") {
  SampleBackups b;
  REQUIRE(b.add(1, day(0)).has_value());
  for (int n = 1; n < 5; ++n) REQUIRE(b.add(n + 1, day(n), Trigger::gap).has_value());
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
  CHECK_FALSE(b.folder.add(b.backend, Trigger::schedule, FakeClock{}, b.is_cancelled).has_value());
  CHECK(b.names().empty());
}

TEST_CASE("retention counts the snapshots that the member made under an earlier name") {
  SampleBackups b;
  Origin earlier = origin_of(kHistory);
  earlier.name = "old-name";
  for (int n = 1; n < 3; ++n) REQUIRE(b.add(n, day(n), Trigger::schedule, earlier).has_value());
  std::ofstream{b.path / ("old-name-" + kHistory + ".db.part")} << "x";
  REQUIRE(b.add(3, day(3)).has_value());
  REQUIRE(b.folder.keep_newest(2).has_value());
  CHECK(b.names() == Names{"a-20260104T000000Z.db", "old-name-20260103T000000Z.db"});
}

TEST_CASE("a folder changes nothing in a directory that has taken its place") {
  SampleBackups b;
  for (int n = 1; n < 3; ++n) REQUIRE(b.add(n, day(n)).has_value());
  const Names before = b.names();
  fs::rename(b.path, b.dir.path() / "moved");
  fs::copy(b.dir.path() / "moved", b.path);
  CHECK(b.add(3, day(3)).error().code == Code::aborted);
  CHECK(b.folder.keep_newest(1).error().code == Code::aborted);
  CHECK(b.names() == before);
}

// A data directory's file `backup-history`, and the starts of its server.
struct Starts {
  HistorySettings next(std::uint64_t last_index) {
    HistorySettings settings{b.path, file, origin_of(""), Index{last_index}};
    settings.origin.start = random_start_id();
    return settings;
  }
  Origin with_backups(std::uint64_t last_index) {
    return open_history(next(last_index)).value().folder.origin();
  }
  void without_backups(std::uint64_t last_index) {
    PosixDisk disk;
    REQUIRE(note_start(disk, file, next(last_index).start()).has_value());
  }

  SampleBackups b;
  fs::path file = b.dir.path() / "id";
};

TEST_CASE("a data directory continues its history unless it is a copy") {
  Starts s;
  const Origin first = s.with_backups(1);
  const fs::path copy = s.b.dir.path() / "copy";
  fs::copy(s.file, copy);
  REQUIRE(s.b.add(10, day(0), Trigger::schedule, first).has_value());

  SUBCASE("the original, also after a start without backups and a crash") {
    s.without_backups(10);
    std::ofstream{s.file, std::ios::app} << "12ab 3";
    CHECK(s.with_backups(20).history == first.history);
    CHECK(s.with_backups(30).history == first.history);
  }
  SUBCASE("a copy from an earlier time") {
    CHECK(s.with_backups(9).history != first.history);
  }
  SUBCASE("an earlier copy whose log has overtaken the backups") {
    s.without_backups(9);
    CHECK(s.with_backups(20).history != first.history);
  }
  SUBCASE("a copy that lacks a later start of the original") {
    REQUIRE(s.b.add(12, day(1), Trigger::schedule, s.with_backups(10)).has_value());
    s.file = copy;
    CHECK(s.with_backups(20).history != first.history);
  }
  SUBCASE("a copy that runs beside the original") {
    const auto original = open_history(s.next(10));
    CHECK(s.with_backups(10).history != first.history);
  }
}

TEST_CASE("a data directory continues a history whose file has no line for a start") {
  Starts s;
  std::ofstream{s.file} << kHistory << '\n';
  REQUIRE(s.b.add(10, day(0)).has_value());
  SUBCASE("the original continues the history") {
    CHECK(s.with_backups(10).history == kHistory);
    CHECK(s.with_backups(20).history == kHistory);
  }
  SUBCASE("an earlier copy does not continue the history") {
    s.without_backups(9);
    CHECK(s.with_backups(20).history != kHistory);
  }
}

TEST_CASE("a corrupt history file begins a new history but an unreadable one is an error") {
  Starts s;
  const Origin first = s.with_backups(1);
  REQUIRE(s.b.add(10, day(0), Trigger::schedule, first).has_value());
  for (const std::string& text : Names{"", first.history, "../x\n", first.history + "\nx y\n"}) {
    CAPTURE(text);
    std::ofstream{s.file} << text;
    const std::string history = s.with_backups(10).history;
    CHECK(is_history(history));
    CHECK(history != first.history);
  }
  fs::remove(s.file);
  fs::create_directory(s.file);
  CHECK(open_history(s.next(10)).error().message.starts_with("reading " + s.file.string()));
}

TEST_CASE("the regular check notices that the newest snapshot was cut or deleted") {
  SampleBackups b;
  const SnapshotInfo newest = b.add(1, day(0)).value();
  fs::resize_file(newest.path, newest.bytes - 1);
  CHECK(b.folder.check_archive(newest).error().message.ends_with("was deleted or changed"));
  fs::remove(newest.path);
  CHECK(b.folder.check_archive(newest).error().message.ends_with("was deleted or changed"));
}

}  // namespace
}  // namespace quorate::backup::testing
