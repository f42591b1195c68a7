// The backend's file as a snapshot for another member.
#include "server/backend/snapshot/sqlite_snapshot.h"

#include <fstream>
#include <iterator>

#include <doctest/doctest.h>
#include <sqlite3.h>

#include "common/crc32c.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

// Drops the checksum and moves the file's head to the front, as
// server/datadir/snapshot/finish_backend.cc does.
std::string put_in_order(const std::string& image) {
  const std::size_t size = image.size() - kBackendChecksumBytes;
  const std::size_t head = std::min(size, kBackendHeadBytes);
  return image.substr(size - head, head) + image.substr(0, size - head);
}

std::string read_all(
    SqliteSnapshot& image, const std::function<void()>& between = [] {}) {
  std::string bytes;
  for (auto chunk = image.next(); !chunk.empty(); chunk = image.next()) {
    CHECK(chunk.size() < 500'000);
    bytes += chunk;
    between();
  }
  CHECK(bytes.size() == image.bytes());
  CHECK(crc32c(0, bytes) == kCrcResidue);
  return bytes;
}

std::vector<std::string> rows_in(const std::string& backend) {
  const TempDir dir;
  std::ofstream{dir.file("copy.db"), std::ios::binary} << backend;
  CHECK(Database{dir.file("copy.db"), Database::Access::read}.text("PRAGMA integrity_check") ==
        "ok");
  BackendWriter writer{options_for(dir.file("copy.db"))};
  return all_rows(writer);
}

}  // namespace

TEST_CASE("a table's image has all its rows, as they were when the transfer began") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  std::int64_t rows = 0;
  SUBCASE("the backend is new") {}
  SUBCASE("the backend is large, and partly in the write-ahead file") {
    write_rows(writer, 1, 500, 1, std::string(5000, 'a'));
    (void)writer.checkpoint();
    write_rows(writer, 501, 500, 2, std::string(50, 'b'));
    rows = 1000;
  }
  const std::vector<std::string> before = all_rows(writer);
  SqliteSnapshot image{dir.file("table.db")};
  // The writer adds rows, drops rows and checkpoints between the chunks.
  const std::string bytes = read_all(image, [&] {
    write_rows(writer, ++rows, 1, 3, std::string(100'000, 'c'));
    (void)writer.drop(numbers_of(1, 10));
    (void)writer.checkpoint();
  });
  CHECK(rows_in(put_in_order(bytes)) == before);
}

// SQLite keeps one page for its locks: the one behind the first GiB, unless a test moves it.
TEST_CASE("a table that is longer than a GiB is copied as well") {
  const int before = sqlite3_test_control(SQLITE_TESTCTRL_PENDING_BYTE, 0);
  sqlite3_test_control(SQLITE_TESTCTRL_PENDING_BYTE, 1 << 20);
  {
    const TempDir dir;
    BackendWriter writer{options_for(dir.file("table.db"))};
    write_rows(writer, 1, 500, 1, std::string(5000, 'a'));
    SqliteSnapshot image{dir.file("table.db")};
    CHECK(rows_in(put_in_order(read_all(image))) == all_rows(writer));
  }
  sqlite3_test_control(SQLITE_TESTCTRL_PENDING_BYTE, before);
}
