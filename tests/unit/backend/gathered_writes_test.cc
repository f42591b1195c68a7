#include "server/backend/sqlite/gathered_writes.h"

#include <fstream>
#include <string>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;

namespace {

constexpr std::size_t kTestPageBytes = 4096;
constexpr const char* kFill =
    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300) "
    "INSERT INTO t SELECT i, printf('%.*c', 9000, 'a') FROM n";

// The system calls with which this thread has written (proc(5)).
std::int64_t write_calls() {
  std::ifstream counts{"/proc/thread-self/io"};
  std::string name;
  std::int64_t count = 0;
  while (counts >> name >> count && name != "syscw:") {
  }
  return count;
}

struct SmallCache {
  SmallCache() {
    writer.execute("PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0");
    writer.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, text); PRAGMA cache_size = 10");
  }
  [[nodiscard]] std::int64_t rows_like(const std::string& pattern) const {
    Database reader{writer.path(), Database::Access::read};
    REQUIRE(reader.text("PRAGMA integrity_check") == "ok");
    return reader.number(("SELECT count(*) FROM t WHERE text LIKE '" + pattern + "'").c_str());
  }

  TempDir dir;
  Database writer{dir.file("test.db"), Database::Access::write};
};

}  // namespace

TEST_CASE(
    "a commit and a checkpoint take far fewer writes than pages, and others see them at once") {
  SmallCache file;
  file.writer.execute("PRAGMA cache_size = 2000");
  file.writer.execute(kFill);
  file.writer.execute("DELETE FROM t");
  REQUIRE(file.writer.checkpoint());  // the file has its size
  const std::int64_t before = write_calls();
  {
    Transaction transaction{file.writer, Transaction::Kind::write};
    GatheredWrites gathered{file.writer, DatabaseFile::write_ahead, kTestPageBytes};
    file.writer.execute(kFill);
    transaction.commit();
    CHECK(file.rows_like("a%a") == 300);
  }
  GatheredWrites gathered{file.writer, DatabaseFile::main, kTestPageBytes};
  REQUIRE(file.writer.checkpoint());
  CHECK(file.rows_like("a%a") == 300);
  CHECK(write_calls() - before < file.writer.number("PRAGMA page_count") / 5);
}

TEST_CASE("a checkpoint writes the pages that extend the file one by one") {
  SmallCache file;
  file.writer.execute(kFill);
  const std::int64_t before = write_calls();
  GatheredWrites gathered{file.writer, DatabaseFile::main, kTestPageBytes};
  REQUIRE(file.writer.checkpoint());
  CHECK(gathered.is_empty());
  CHECK(write_calls() - before >= file.writer.number("PRAGMA page_count") - 1);
  CHECK(file.rows_like("a%a") == 300);
}

TEST_CASE("a transaction may read and change pages that have left its cache, or be rolled back") {
  for (const bool commits : {true, false}) {
    SmallCache file;
    {
      Transaction transaction{file.writer, Transaction::Kind::write};
      GatheredWrites gathered{file.writer, DatabaseFile::write_ahead, kTestPageBytes};
      file.writer.execute(kFill);
      file.writer.execute("UPDATE t SET text = 'b' || substr(text, 2) WHERE id % 2 = 0");
      if (commits) transaction.commit();
    }
    CHECK(file.rows_like("b%a") == (commits ? 150 : 0));
    CHECK(file.rows_like("a%a") == (commits ? 150 : 0));
  }
}

TEST_CASE("a checkpoint that a reader holds up leaves nothing in the buffer") {
  SmallCache file;
  file.writer.execute(kFill);
  Database reader{file.writer.path(), Database::Access::read};
  const Transaction reading{reader};
  REQUIRE(reader.number("SELECT count(*) FROM t") == 300);
  file.writer.execute("DELETE FROM t WHERE id = 1");
  GatheredWrites gathered{file.writer, DatabaseFile::main, kTestPageBytes};
  CHECK_FALSE(file.writer.checkpoint());
  CHECK(gathered.is_empty());
  CHECK(file.rows_like("a%a") == 299);
}

TEST_CASE("a checkpoint leaves nothing in the buffer if another connection commits meanwhile") {
  struct Intruder {
    explicit Intruder(Database& database)
        : other{database.path(), Database::Access::write},
          hook{database, DatabaseFile::main, *this} {
      hook.methods().xWrite = [](sqlite3_file* file, const void* bytes, int size,
                                 sqlite3_int64 offset) {
        Intruder& self = FileHook<Intruder>::owner_of(file);
        self.other.execute("DELETE FROM t WHERE id = 1");
        return self.hook.call_original<&sqlite3_io_methods::xWrite>(bytes, size, offset);
      };
    }
    Database other;
    FileHook<Intruder> hook;
  };
  SmallCache file;
  file.writer.execute(kFill);
  Intruder intruder{file.writer};
  GatheredWrites gathered{file.writer, DatabaseFile::main, kTestPageBytes};
  (void)file.writer.checkpoint();
  CHECK(gathered.is_empty());
  CHECK(file.rows_like("a%a") == 299);
}
