// The backend's file after the process ends at any moment, and after the disk fails.
#include <algorithm>
#include <functional>
#include <utility>

#include <doctest/doctest.h>

#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/backend/watched_files.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

constexpr std::uint64_t kBatches = 12;
constexpr std::int64_t kRowsPerBatch = 4;

// Writes kBatches batches, with a checkpoint after every fourth. Batch n has applied index n, so an
// intact file has kRowsPerBatch rows for each applied index.
void write_history(BackendWriter& writer) {
  for (std::uint64_t applied = 1; applied <= kBatches; ++applied) {
    const auto first = static_cast<std::int64_t>(applied - 1) * kRowsPerBatch + 1;
    write_rows(writer, first, kRowsPerBatch, applied, std::string(3000, 'v'));
    if (applied % 4 == 0) (void)writer.checkpoint();
  }
}

// Checks that the rows of a file match its applied index after a crash. Returns the index.
std::uint64_t check_whole(const std::string& path) {
  BackendWriter writer{options_for(path)};
  const auto applied = writer.load().applied.value();
  CHECK(all_rows(writer).size() == applied * static_cast<std::uint64_t>(kRowsPerBatch));
  return applied;
}

void copy_files(const TempDir& from, const TempDir& to) {
  for (const char* name : {"table.db", "table.db-wal", "table.db-journal"}) {
    std::error_code none;
    std::filesystem::remove(to.file(name), none);
    std::filesystem::copy_file(from.file(name), to.file(name), none);
  }
}

}  // namespace

TEST_CASE("a kill before any change of the files leaves rows and applied index consistent") {
  const TempDir dir;
  const TempDir copy;
  std::uint64_t moments = 0;
  std::uint64_t seen = 0;
  bool is_checking = false;  // opening the copy changes files too
  const WatchedFiles watched{[&](FileChange) {
    if (is_checking) return true;
    is_checking = true;
    ++moments;
    copy_files(dir, copy);
    const std::uint64_t applied = check_whole(copy.file("table.db"));
    CHECK(applied >= seen);
    seen = applied;
    is_checking = false;
    return true;
  }};
  {
    BackendWriter writer{options_for(dir.file("table.db"))};
    (void)writer.load();
    write_history(writer);
  }
  CHECK(moments > 50);
  CHECK(check_whole(dir.file("table.db")) == kBatches);
}

TEST_CASE("every failed write or sync is reported, and leaves a whole table") {
  std::uint64_t failed = 0;
  for (std::uint64_t nth = 1;; ++nth) {
    CAPTURE(nth);
    const TempDir dir;
    std::uint64_t count = 0;
    bool has_failed = false;
    {
      // From the nth change on nothing works any more.
      const WatchedFiles watched{[&](FileChange) { return ++count < nth; }};
      try {
        BackendWriter writer{options_for(dir.file("table.db"))};
        (void)writer.load();
        write_history(writer);
      } catch (const SqliteError& error) {
        has_failed = true;
        CHECK(std::string{error.what()}.starts_with(dir.file("table.db") + ": "));
      }
    }
    (void)check_whole(dir.file("table.db"));
    if (!has_failed) break;
    ++failed;
  }
  CHECK(failed > 50);
}

TEST_CASE("a sync that failed makes nothing durable") {
  const TempDir dir;
  bool works = true;
  const WatchedFiles watched{
      [&](FileChange change) { return works || change != FileChange::sync; }};
  BackendWriter writer{options_for(dir.file("table.db"))};
  (void)writer.load();
  write_rows(writer, 1, 1, 1);
  works = false;
  CHECK_THROWS_AS((void)writer.checkpoint(), SqliteError);
  CHECK_FALSE(writer.is_synced());
}

// Without the first sync, a power cut could leave pages in the database file without the
// write-ahead file that they came from. Without the second, the write-ahead file could be
// overwritten before those pages are durable.
TEST_CASE("a checkpoint syncs before it changes the backend, and after") {
  const TempDir dir;
  std::vector<FileChange> changes;
  const WatchedFiles watched{[&](FileChange change) {
    changes.push_back(change);
    return true;
  }};
  BackendWriter writer{options_for(dir.file("table.db"))};
  (void)writer.load();
  write_rows(writer, 1, 100, 1);
  changes.clear();
  (void)writer.checkpoint();
  REQUIRE(changes.size() > 2);
  CHECK(changes.front() == FileChange::sync);
  CHECK(changes.back() == FileChange::sync);
  CHECK(std::count(changes.begin(), changes.end(), FileChange::sync) == 2);

  // The write-ahead file begins anew: its old frames must not come back without the new ones.
  changes.clear();
  write_rows(writer, 101, 1, 2);
  REQUIRE(changes.size() > 2);
  CHECK(changes[0] == FileChange::write);
  CHECK(changes[1] == FileChange::sync);
}

// If the server were killed during a sync, its locks would be gone. So the visitor must not even
// see that the pages are copied.
TEST_CASE("another program cannot empty the write-ahead file before the backend is synced") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  std::function<void()> at_sync;
  const WatchedFiles watched{[&](FileChange change) {
    if (change == FileChange::sync && at_sync) {
      const auto visit = std::exchange(at_sync, nullptr);  // the visitor may sync too
      visit();
      at_sync = visit;
    }
    return true;
  }};
  MappedRows mapped;
  BackendWriter writer{options_for(path), &mapped};
  (void)writer.load();
  write_rows(writer, 1, 100, 1);
  Database visitor{path, Database::Access::write};
  visitor.set_busy_timeout({});
  REQUIRE(visitor.number("SELECT count(*) FROM revisions") == 100);
  int visits = 0;
  std::vector<mvcc::RowPtr> rows(100);
  at_sync = [&] {
    ++visits;
    CHECK_FALSE(visitor.checkpoint());
    CHECK_FALSE(visitor.truncate_write_ahead());
    Residency residency;
    mapped.read(residency, numbers_of(1, 100), rows, std::size_t{1} << 20);
  };
  (void)writer.checkpoint();
  at_sync = nullptr;
  CHECK(visits == 2);
  CHECK(rows.back());  // the map serves reads during the last sync
  CHECK(visitor.truncate_write_ahead());
}
