#include "server/backend/read/row_reader.h"

#include <doctest/doctest.h>

#include "server/backend/read/value_sizes.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

std::vector<std::int64_t> numbers_of(const std::vector<mvcc::RowPtr>& rows) {
  std::vector<std::int64_t> numbers;
  for (const auto& row : rows) numbers.push_back(row->number().value());
  return numbers;
}

std::vector<std::int64_t> read(RowReader& reader, const std::vector<std::int64_t>& numbers) {
  std::vector<RowNumber> asked;
  for (const auto number : numbers) asked.emplace_back(number);
  return numbers_of(reader.read(asked));
}

}  // namespace

TEST_CASE("rows come in the requested order, whatever runs their numbers form") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 20, 1);
  RowReader reader{dir.file("table.db")};
  using Numbers = std::vector<std::int64_t>;
  for (const Numbers& asked :
       {Numbers{}, Numbers{1}, Numbers{1, 2, 3}, Numbers{20, 19, 18}, Numbers{7, 7, 8, 8, 9},
        Numbers{3, 9, 3, 17, 18, 19, 2, 11}, Numbers{5, 6, 1, 2, 20, 3}}) {
    CHECK(read(reader, asked) == asked);
  }
}

TEST_CASE("a missing row is reported as corruption of the file, and the next read works") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 5, 1);
  RowReader reader{dir.file("table.db")};
  CHECK_THROWS_WITH_AS(read(reader, {6}), doctest::Contains("row 6 is missing from the backend"),
                       SqliteError);
  CHECK_THROWS_AS(read(reader, {4, 5, 6}), SqliteError);
  CHECK_THROWS_WITH_AS(read(reader, {3, 1, 7, 2}), doctest::Contains("row 7 is missing"),
                       SqliteError);
  CHECK(read(reader, {3, 1, 5}) == std::vector<std::int64_t>{3, 1, 5});
  CHECK(read(reader, {4, 5}) == std::vector<std::int64_t>{4, 5});
}

TEST_CASE("a reader sees all commits from before each of its reads") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  RowReader reader{dir.file("table.db")};
  for (std::int64_t number = 1; number <= 5; ++number) {
    write_rows(writer, number, 1, static_cast<std::uint64_t>(number));
    CHECK(read(reader, {number}) == std::vector<std::int64_t>{number});
    (void)writer.checkpoint();
  }
}

TEST_CASE("a missing row does not get the value size of the next one") {
  const TempDir dir;
  BackendWriter writer{options_for(dir.file("table.db"))};
  write_rows(writer, 1, 5, 1);
  const std::vector missing{RowNumber{3}};
  writer.drop(missing);
  const auto sizes = read_value_sizes(dir.file("table.db"), missing, std::atomic{false});
  CHECK(sizes.error().message.ends_with("row 3 is missing from the backend"));
}
