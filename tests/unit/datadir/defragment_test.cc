#include "server/datadir/open/defragment.h"

#include <doctest/doctest.h>

#include "common/fs/posix_disk.h"
#include "server/backend/backend_writer.h"
#include "tests/unit/datadir/sample_snapshot.h"

using namespace quorate;
using namespace quorate::datadir;
using namespace quorate::datadir::testing;

namespace {

// A stopped member most of whose rows were deleted.
Layout member_with_unused_space(const TempDir& dir) {
  SampleSnapshot sample;
  for (std::int64_t n = 7; n < 30; ++n) {
    sample.rows.push_back(
        put({Revision{n}}, n, 1, "z" + std::to_string(n), std::string(100'000, 'z')));
  }
  const std::string file = dir.file("snapshot.db");
  write_file(file, sample.with_hash());
  const SnapshotImport import = import_into(dir, file);
  REQUIRE(import_snapshot(import, SystemClock{}, Log{}).has_value());
  backend::Options options;
  options.path = import.place.backend.string();
  backend::BackendWriter backend{options};
  std::vector<RowNumber> rows;
  for (std::int64_t row = 6; row <= 20; ++row) rows.emplace_back(row);
  (void)backend.drop(rows);
  (void)backend.checkpoint();
  return import.place;
}

}  // namespace

TEST_CASE("a stopped member's unused space goes back to the disk") {
  const TempDir dir;
  const Layout place = member_with_unused_space(dir);
  const auto before = std::filesystem::file_size(place.backend);
  REQUIRE(defragment(place).has_value());
  CHECK(std::filesystem::file_size(place.backend) < before / 2);
  backend::Options options;
  options.path = place.backend.string();
  backend::BackendWriter backend{options};
  int rows = 0;
  backend.load_rows([&](const mvcc::RowPtr&) { ++rows; });
  CHECK(rows == 13);
}

TEST_CASE("only a stopped member is defragmented") {
  const TempDir dir;
  const Layout place = member_with_unused_space(dir);
  PosixDisk disk;
  const auto lock = disk.lock(place.lock);
  REQUIRE(lock.has_value());
  CHECK_FALSE(defragment(place).has_value());
  const Layout nothing{dir.path() / "none", ""};
  CHECK(defragment(nothing).error().message ==
        "stat " + nothing.backend.string() + ": no such file or directory");
}
