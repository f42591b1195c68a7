#include "server/mvcc/current_rows.h"

#include <array>
#include <string>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::mvcc;

namespace {

RowPtr row(std::int64_t number, std::size_t value_bytes = 100) {
  Row::Fields fields;
  fields.number = RowNumber{number};
  return RowPtr::make(fields, "key", std::string(value_bytes, 'v'));
}

constexpr std::size_t kPlenty = 1 << 20;

}  // namespace

TEST_CASE("only rows that are still wanted are filled in") {
  CurrentRows rows{kPlenty};
  rows.begin();
  for (const int number : {1, 2, 70}) rows.want(RowNumber{number});
  rows.remove(RowNumber{2});  // as when a key is deleted or overwritten
  rows.add(row(100));         // as when a key is put
  for (int number = 1; number < 100; ++number) rows.fill(row(number));
  rows.complete();
  CHECK(rows.is_whole());
  for (int number = 0; number < 200; ++number) {
    CAPTURE(number);
    const bool is_current = number == 1 || number == 70 || number == 100;
    CHECK((rows.find(RowNumber{number}) != nullptr) == is_current);
  }
}

TEST_CASE("rows are found together or not at all") {
  CurrentRows rows{kPlenty};
  rows.begin();
  for (int number = 1; number <= 100; ++number) rows.add(row(number));
  std::vector<RowNumber> numbers;
  for (int number = 100; number > 0; number -= 3) numbers.emplace_back(number);
  const auto found = rows.find(numbers, kPlenty);
  REQUIRE(found);
  REQUIRE(found->size() == numbers.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) CHECK((*found)[i]->number() == numbers[i]);
  CHECK(!rows.find(numbers, numbers.size() * row(1)->footprint() - 1));
  for (const int missing : {101, 1000}) {  // 101 is in a block that exists; 1000 is not
    numbers.back() = RowNumber{missing};
    CHECK(!rows.find(numbers, kPlenty));
  }
}

TEST_CASE("it holds nothing while it is off, nor once the rows are too many") {
  CurrentRows rows{3 * row(1)->footprint()};
  rows.add(row(1));
  CHECK(rows.find(RowNumber{1}) == nullptr);
  CHECK(rows.bytes() == 0);
  rows.begin();
  rows.add(row(1));
  rows.add(row(2));
  CHECK(rows.find(RowNumber{1}) != nullptr);
  rows.remove(RowNumber{1});
  rows.add(row(3));
  CHECK(!rows.is_off());
  rows.add(row(4));
  CHECK(rows.is_off());
  CHECK(rows.find(RowNumber{3}) == nullptr);
  CHECK(!rows.find(std::array{RowNumber{3}}, kPlenty));
  rows.release_some();
  CHECK(rows.has_released());
  CHECK(rows.bytes() == 0);
  rows.begin();
  CHECK(rows.find(RowNumber{3}) == nullptr);
}
