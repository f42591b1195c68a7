#include "server/datadir/new_directory.h"

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "server/datadir/open/data_dir.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
namespace fs = std::filesystem;

namespace {

void put_file(const fs::path& path) {
  fs::create_directories(path.parent_path());
  write_file(path.string(), "content");
}

std::string refusal(const Layout& place) {
  const auto begun = NewDirectory::begin(place);
  return begun ? "" : begun.error().message;
}

}  // namespace

TEST_CASE("a directory appears only when it is finished") {
  const TempDir dir;
  const Layout place{dir.path() / "deep" / "new", {}};
  {
    const auto given_up = NewDirectory::begin(place);
    REQUIRE(given_up.has_value());
    put_file((*given_up)->parts().backend);
  }
  CHECK(fs::is_empty(dir.path() / "deep"));
  const auto made = NewDirectory::begin(place);
  put_file((*made)->parts().backend);
  put_file((*made)->parts().wal / "log");
  CHECK_FALSE(fs::exists(place.root));
  REQUIRE((*made)->finish().has_value());
  CHECK(fs::exists(place.backend));
  CHECK(fs::exists(place.wal / "log"));
}

TEST_CASE("an empty directory is filled, one with anything in it is left alone") {
  const TempDir dir;
  const Layout place{dir.path() / "new/", {}};
  fs::create_directory(place.root);
  {
    const auto made = NewDirectory::begin(place);
    REQUIRE(made.has_value());
    put_file((*made)->parts().backend);
    CHECK_FALSE(fs::exists(place.member));
    REQUIRE((*made)->finish().has_value());
  }
  CHECK(fs::exists(place.backend));
  CHECK(refusal(place) == "data-dir \"" + place.root.string() +
                              "\" is not empty, or is unreadable; choose a new directory");
  CHECK(fs::exists(place.backend));
}

TEST_CASE("the leftovers of a killed process are no obstacle, but a running process is") {
  const TempDir dir;
  const Layout place{dir.path() / "new", {}};
  put_file(dir.path() / "new.quorate.part" / "member" / "table.db");
  const auto made = NewDirectory::begin(place);
  REQUIRE(made.has_value());
  CHECK(fs::is_empty((*made)->parts().member));
  CHECK(refusal(place) ==
        "another process is creating " + place.root.string() + " from a snapshot");
}

TEST_CASE("a log in another place moves with its directory, at the next start at the latest") {
  const TempDir dir;
  const std::string snapshot = dir.file("snapshot.db");
  write_file(snapshot, SampleSnapshot{}.with_hash());
  SnapshotImport request = import_into(dir, snapshot);
  request.place = Layout{dir.path() / "new", dir.path() / "log"};
  const SystemClock clock;
  REQUIRE(import_snapshot(request, clock, Log{}).has_value());
  CHECK(refusal({dir.path() / "other", dir.path() / "log"}) ==
        "wal-dir \"" + dir.file("log") + "\" exists");

  // Simulate a crash after the data directory was put in place and before the log was.
  fs::path part = dir.path() / "log.quorate.part";
  SUBCASE("the new directory is beside its final place") {}
  SUBCASE("the directory is on a volume") {
    part = dir.path() / "log" / "log.quorate.part";
  }
  fs::rename(dir.path() / "log", dir.path() / "aside");
  fs::create_directories(part.parent_path());
  fs::rename(dir.path() / "aside", part);
  EventLoop loop;
  const Settings settings{
      .layout = request.place, .wal_segment_bytes = 1 << 20, .first_cluster = {}};
  CHECK(open_data_dir(settings, loop, clock, Log{}).raft.applied == Index{1});
  CHECK_FALSE(fs::exists(part));
}

TEST_CASE("a new directory is refused where a server runs, or where its WAL would lie on top") {
  const TempDir dir;
  CHECK(refusal({dir.path(), dir.path()}).starts_with("the WAL needs a directory of its own"));
  const Layout place{dir.path(), {}};
  const auto lock = ExclusiveLock::take(place);
  CHECK(refusal(place).ends_with("is in use by a running server: stop it first"));
}
