// The rows from which a start builds the key index.
#include <algorithm>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "server/backend/read/row_pipe.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

TEST_CASE("a start gets each row once, and a row with a corrupt value without its lease") {
  for (const int corrupt : {0, 1, 5, 9}) {  // 0: none
    CAPTURE(corrupt);
    const TempDir dir;
    BackendWriter writer{options_for(dir.file("table.db"))};
    std::vector<mvcc::RowPtr> rows;
    std::vector<std::string> expected;
    for (int number = 1; number <= 9; ++number) {
      const std::string key = "key/" + std::to_string(number);
      auto fields = (number == 3 ? tombstone_row(number, key) : put_row(number, key, ""))->fields();
      fields.lease = LeaseId{77};
      rows.push_back(mvcc::RowPtr::make(fields, key, std::string(15'000, 'v')));
      if (number == 3 || number == corrupt) fields.lease = {};
      expected.push_back(text_of(*mvcc::RowPtr::make(fields, key, {})));
    }
    (void)writer.write({batch_of(rows, 1)});
    Statement{writer.database(), "UPDATE revisions SET value = x'00' WHERE row = ?1"}
        .bind(1, corrupt)
        .run();
    std::vector<std::string> found;
    const std::string finding =
        writer.load_rows([&](const mvcc::RowPtr& row) { found.push_back(text_of(*row)); });
    CHECK(found == expected);
    CHECK(finding == (corrupt == 0 ? "" : mismatch_at(Revision{corrupt + 1})));
  }
}

TEST_CASE("a start is refused if a row appears only when the file is read again") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 9, 1);
  Database& database = writer.database();
  database.execute(
      "CREATE TEMP TABLE hidden AS SELECT * FROM revisions WHERE row = 5;"
      "DELETE FROM revisions WHERE row = 5");
  const auto put_back = [&](const mvcc::RowPtr& row) {
    if (row->number() == RowNumber{9})
      database.execute("INSERT INTO revisions SELECT * FROM hidden");
  };
  CHECK_THROWS_WITH_AS(writer.load_rows(put_back), doctest::Contains{"different rows"},
                       SqliteError);
}

TEST_CASE("a row pipe sorts a batch by key, and keeps the rows of each key in order") {
  Rng rng{1};
  RowPipe pipe;
  std::vector<std::pair<std::string, std::int64_t>> expected;
  for (std::int64_t number = 1; number <= 2000; ++number) {
    std::string key = "shared/" + std::string(rng.below(20), '\0');
    if (rng.chance(2, 3)) key += rng.chance(1, 2) ? 'a' : '\xff';
    pipe.push(put_row(number, key, ""));
    expected.emplace_back(key, number);
  }
  pipe.close(nullptr);
  decltype(expected) found;
  pipe.take_all([&](const mvcc::Row& row) { found.emplace_back(row.key(), row.number().value()); });
  std::ranges::sort(expected);
  CHECK(found == expected);
}
