#include "server/mvcc/row_set.h"

#include <set>

#include <doctest/doctest.h>

#include "common/rng.h"

namespace quorate::mvcc {
namespace {

std::vector<RowNumber> numbers(std::initializer_list<std::int64_t> values) {
  return {values.begin(), values.end()};
}

}  // namespace

TEST_CASE("rows come out of a set in order, each once") {
  RowSet rows;
  CHECK(rows.is_empty());
  for (const RowNumber row : numbers({4096, 1, 63, 64, 1, 70'000'000'000, 4095})) rows.add(row);
  CHECK(rows.size() == 6);
  CHECK(rows.take_first(0).empty());
  CHECK(rows.take_first(2) == numbers({1, 63}));
  rows.add(RowNumber{2});
  CHECK(rows.take_first(3) == numbers({2, 64, 4095}));
  RowSet rest = std::move(rows);
  CHECK(rest.size() == 2);
  CHECK(rest.take_first(9) == numbers({4096, 70'000'000'000}));
  CHECK(rest.is_empty());
}

TEST_CASE("a row set behaves as a mathematical set") {
  Rng rng{1};
  RowSet rows;
  std::set<RowNumber> model;
  for (int i = 0; i < 20'000; ++i) {
    const RowNumber row{static_cast<std::int64_t>(1 + rng.below(30'000))};
    rows.add(row);
    model.insert(row);
    const RowNumber other{static_cast<std::int64_t>(1 + rng.below(30'000))};
    REQUIRE(rows.remove(other) == (model.erase(other) == 1));
    if (!rng.chance(1, 50)) continue;
    for (const RowNumber taken : rows.take_first(rng.below(60))) {
      REQUIRE(taken == *model.begin());
      model.erase(model.begin());
    }
    REQUIRE(rows.size() == model.size());
  }
}

}  // namespace quorate::mvcc
