#include "server/backend/sqlite/scan_files.h"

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
