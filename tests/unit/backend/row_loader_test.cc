#include "server/backend/snapshot/row_loader.h"

#include <doctest/doctest.h>

#include "server/backend/read/row_reader.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

TEST_CASE("loaded rows keep their numbers and content, with gaps and at any size") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  std::vector<mvcc::RowPtr> rows;
  std::vector<RowNumber> numbers;
  {
    RowLoader loader{path};
    std::int64_t number = 5;
    for (std::size_t run = 1; run < 150; ++run, ++number) {
      for (std::size_t i = 0; i < run; ++i, ++number) {
        const std::string key = std::to_string(number);
        const std::string value(number % 2000 < 2 ? 700'000 : i * 7, key.back());
        rows.push_back(i % 9 == 8 ? tombstone_row(number, key) : put_row(number, key, value));
        numbers.emplace_back(number);
        loader.add(rows.back()->fields(), key, rows.back()->value());
      }
    }
    loader.finish();
  }
  CHECK(Database{path, Database::Access::read}.text("PRAGMA integrity_check") == "ok");
  const auto found = RowReader{path}.read(numbers);
  for (std::size_t i = 0; i < rows.size(); ++i) REQUIRE(text_of(*found[i]) == text_of(*rows[i]));
}

TEST_CASE("the caller hears of a failure on the loader's thread") {
  const TempDir dir;
  RowLoader loader{dir.file("table.db")};
  for (int i = 0; i < 2; ++i) loader.add(put_row(1, "k", "v")->fields(), "k", "v");
  CHECK_THROWS_AS(loader.finish(), SqliteError);
}
