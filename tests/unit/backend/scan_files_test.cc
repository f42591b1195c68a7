#include "server/backend/sqlite/scan_files.h"

#include <filesystem>
#include <fstream>

#include <doctest/doctest.h>

#include "server/backend/sqlite/sqlite.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;

TEST_CASE("a scan sees one moment, and the next one sees what was written meanwhile") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  constexpr int kRows = 2000;
  Database writer{path, Database::Access::write};
  writer.execute("PRAGMA journal_mode = WAL");
  writer.execute("CREATE TABLE t (n INTEGER, filling TEXT)");
  writer.execute(
      "WITH RECURSIVE i(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM i WHERE x < 2000) "
      "INSERT INTO t SELECT 0, printf('%500d', x) FROM i");
  REQUIRE(writer.checkpoint());

  Database scan{path, Database::Access::scan};
  scan.execute("PRAGMA cache_size = 1");  // SQLite asks for the pages each time
  for (int n = 1; n < 10; n += 2) {
    CAPTURE(n);
    writer.execute("UPDATE t SET n = n + 1");
    REQUIRE(writer.checkpoint());  // the database file now has the change
    Transaction moment{scan};
    // The previous scan ended with this row, so its page is the most likely to be stale.
    CHECK(scan.number("SELECT n FROM t WHERE rowid = 1") == n);
    CHECK(scan.number("SELECT sum(n) FROM t") == n * kRows);
    writer.execute("UPDATE t SET n = n + 1");
    (void)writer.checkpoint();  // copies only what the scan does not depend on
    CHECK(scan.number("SELECT sum(n) FROM t") == n * kRows);
    CHECK(scan.number("SELECT n FROM t WHERE rowid = 1") == n);
  }
}

TEST_CASE("a scan reads each page about once, whatever the size of the values") {
  const auto bytes_read = [] {
    std::ifstream counts{"/proc/thread-self/io"};
    std::string name;
    std::uint64_t bytes = 0;
    counts >> name >> bytes;
    REQUIRE(name == "rchar:");
    return bytes;
  };
  for (const int value_bytes : {256, 5'000, 15'000, 40'000, 100'000, 1'000'000}) {
    CAPTURE(value_bytes);
    const TempDir dir;
    const std::string path = dir.file("table.db");
    const int rows = 12'000'000 / value_bytes;
    Database writer{path, Database::Access::write};
    writer.execute("PRAGMA auto_vacuum = INCREMENTAL; PRAGMA synchronous = OFF");
    writer.execute("CREATE TABLE t (value BLOB, n INTEGER)");
    Statement insert{writer,
                     "WITH RECURSIVE i(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM i WHERE x < ?1) "
                     "INSERT INTO t SELECT zeroblob(?2), 1 FROM i"};
    insert.bind(1, rows).bind(2, value_bytes).run();
    const std::uint64_t file_bytes = std::filesystem::file_size(path);

    // As in a snapshot, the first pass skips the values, and the second reads them.
    for (const std::string pass : {"SELECT sum(n) FROM t", "SELECT sum(value > x'00') FROM t"}) {
      CAPTURE(pass);
      Database scan{path, Database::Access::scan};
      const std::uint64_t before = bytes_read();
      CHECK(scan.number(pass.c_str()) == rows);
      CHECK(bytes_read() - before < file_bytes + file_bytes / 8);
    }
  }
}
