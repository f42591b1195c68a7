// Kills a restore at each of its steps.
#include <filesystem>
#include <sys/wait.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "server/datadir/open/data_dir.h"
#include "tests/unit/datadir/file_changes.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;
namespace fs = std::filesystem;

namespace {

constexpr int kDone = 0;

// True if the process got to the end.
bool import_unless_killed(const SnapshotImport& import, std::uint64_t nth) {
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    quorate::testing::kill_before_change(nth);
    ::_exit(import_snapshot(import, SystemClock{}, Log{}) ? kDone : 1);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  REQUIRE((WIFSIGNALED(status) || WEXITSTATUS(status) == kDone));
  return WIFEXITED(status);
}

void check_whole(const Layout& place, std::size_t rows) {
  EventLoop loop;
  const SystemClock clock;
  const Settings settings{.layout = place, .wal_segment_bytes = 1 << 20, .first_cluster = {}};
  const DataDir data = open_data_dir(settings, loop, clock, Log{});
  std::size_t found = 0;
  data.backend->load_rows([&](const mvcc::Row&) { ++found; });
  CHECK(found == rows);
  CHECK(data.raft.applied == Index{1});
}

// Kills a restore before its first step, the next one before its second step, and so on. Returns
// the number of runs.
std::uint64_t kill_everywhere(const char* wal_dir, bool is_there) {
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const TempDir dir;
    const std::string snapshot = dir.file("snapshot.db");
    const SampleSnapshot sample;
    write_file(snapshot, sample.with_hash());
    SnapshotImport import = import_into(dir, snapshot);
    if (*wal_dir != '\0') import.place = Layout{dir.path() / "new", dir.path() / wal_dir};
    if (is_there) fs::create_directory(import.place.root);
    if (is_there && *wal_dir != '\0') fs::create_directory(import.place.wal);
    const bool is_done = import_unless_killed(import, nth);
    // Either the directory is complete, or it is missing and a second restore succeeds.
    if (!fs::exists(import.place.member)) {
      CHECK_FALSE(is_done);
      const Status repeated = import_snapshot(import, SystemClock{}, Log{});
      REQUIRE_MESSAGE(repeated.has_value(), repeated.error().message);
    }
    check_whole(import.place, sample.rows.size());
    if (is_done) return nth;
  }
}

}  // namespace

TEST_CASE("killed at any step, a restore leaves a whole directory or none") {
  CHECK(kill_everywhere("", true) > 20);
  CHECK(kill_everywhere("log", false) > 20);
  CHECK(kill_everywhere("new/log", true) > 20);
}
