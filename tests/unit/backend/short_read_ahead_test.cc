#include "server/backend/sqlite/short_read_ahead.h"

#include <algorithm>
#include <cstdint>
#include <fcntl.h>
#include <fstream>
#include <string>
#include <unistd.h>

#include <doctest/doctest.h>
#include <sqlite3.h>

#include "common/fs/descriptor.h"
#include "server/backend/sqlite/sqlite.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;

namespace {

// The kernel counts a read when it is requested.
std::int64_t bytes_requested_from_disk() {
  std::ifstream counts{"/proc/thread-self/io"};
  std::string name;
  for (std::int64_t count = 0; counts >> name >> count;) {
    if (name == "read_bytes:") return count;
  }
  return 0;
}

std::int64_t bytes_read_by(Database& database) {
  int pages = 0;
  int most = 0;
  sqlite3_db_status(database.handle(), SQLITE_DBSTATUS_CACHE_MISS, &pages, &most, 0);
  return std::int64_t{pages} * 4096;
}

}  // namespace

TEST_CASE("a scan of a file that is not in the page cache requests only a little ahead") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  Database{path, Database::Access::write}.execute(
      "PRAGMA page_size = 4096; CREATE TABLE t (filling TEXT);"
      "WITH RECURSIVE i(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM i WHERE x < 8000) "
      "INSERT INTO t SELECT printf('%900d', x) FROM i");
  const Descriptor file = Descriptor::open(path, O_RDONLY);
  constexpr int kRows = 4000;
  const auto read_too_early = [&] {
    REQUIRE(::fdatasync(file.get()) == 0);
    REQUIRE(::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED) == 0);
    Database database{path, Database::Access::read};
    const std::int64_t before = bytes_requested_from_disk();
    const std::string sum = "SELECT sum(filling) FROM t WHERE rowid <= " + std::to_string(kRows);
    CHECK(database.number(sum.c_str()) == kRows * (kRows + 1) / 2);
    return bytes_requested_from_disk() - before - bytes_read_by(database);
  };
  // The first scan also loads the code, and the file system's records. The least of several scans
  // leaves out whatever else the kernel has to read again.
  std::int64_t ahead = read_too_early();
  if (ahead < -static_cast<std::int64_t>(kReadAheadBytes)) {
    MESSAGE("skipped: this file system does not count reads, or keeps its files in memory");
    return;
  }
  for (int i = 0; i < 3; ++i) ahead = std::min(ahead, read_too_early());
  CHECK(ahead <= static_cast<std::int64_t>(kReadAheadBytes + kReadAheadBytes / 4));
}
