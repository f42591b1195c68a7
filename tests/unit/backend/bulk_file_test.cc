#include "server/backend/sqlite/bulk_file.h"

#include <doctest/doctest.h>
#include <sqlite3.h>

#include "server/backend/sqlite/sqlite.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;

TEST_CASE("a bulk file is valid even if SQLite reads and writes all over it") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  {
    BulkFile file{path};
    Database database{path, file};
    database.execute("PRAGMA journal_mode = OFF; PRAGMA cache_size = 10");
    database.execute("CREATE TABLE t (n INTEGER PRIMARY KEY, filling TEXT)");
    // Inserts each number up to 5002 once, in scattered order: 5003 is a prime.
    database.execute(
        "WITH RECURSIVE i(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM i WHERE x < 5002) "
        "INSERT INTO t SELECT x * 1234 % 5003, printf('%900d', x * 1234 % 5003) FROM i");
  }
  Database written{path, Database::Access::read};
  CHECK(written.text("PRAGMA integrity_check") == "ok");
  CHECK(written.number("SELECT count(*) FROM t WHERE filling = printf('%900d', n)") == 5002);
}

TEST_CASE("a commit to a bulk file fails if its last write does") {
  BulkFile file{"/dev/full"};
  Database database{"table.db", file};
  database.execute("PRAGMA journal_mode = OFF");
  CHECK_THROWS_WITH(database.execute("CREATE TABLE t (n)"), "table.db: database or disk is full");
}

TEST_CASE("a bulk file reports a failed open or sync and reads nothing after a failed write") {
  const TempDir dir;
  CHECK_THROWS_WITH(BulkFile{dir.file("none/table.db")},
                    doctest::Contains("table.db: no such file"));
  CHECK(BulkFile{"/dev/null"}.sync() == SQLITE_IOERR_FSYNC);
  BulkFile full{"/dev/full"};
  std::string page(4096, 'x');
  (void)full.write(0, page);
  CHECK(full.read(0, page) == SQLITE_FULL);
}
