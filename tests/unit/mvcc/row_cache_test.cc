#include "server/mvcc/row_cache.h"

#include <string>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::mvcc;

namespace {

RowPtr cached_row(std::int64_t number, std::size_t value_bytes = 100) {
  Row::Fields fields;
  fields.number = RowNumber{number};
  return RowPtr::make(fields, "key", std::string(value_bytes, 'v'));
}

}  // namespace

TEST_CASE("rows that are not flushed are never dropped, whatever the limit") {
  RowCache cache{0};
  for (int i = 1; i <= 10; ++i) cache.add_newest(cached_row(i));
  for (int i = 1; i <= 10; ++i) CHECK(cache.find(RowNumber{i}) != nullptr);
  CHECK(cache.unflushed_bytes() == 10 * cached_row(1)->footprint());
  cache.flushed(RowNumber{4});
  CHECK(cache.find(RowNumber{4}) == nullptr);
  CHECK(cache.find(RowNumber{5}) != nullptr);
  CHECK(cache.unflushed_bytes() == 6 * cached_row(1)->footprint());
  cache.flushed(RowNumber{10});
  CHECK(cache.bytes() == 0);
  CHECK(cache.unflushed_bytes() == 0);
}

TEST_CASE("the newest rows stay for as long as they fit") {
  const std::size_t each = cached_row(1)->footprint();
  RowCache cache{each * 4};
  for (int i = 1; i <= 10; ++i) cache.add_newest(cached_row(i));
  cache.flushed(RowNumber{10});
  CHECK(cache.find(RowNumber{6}) == nullptr);
  CHECK(cache.find(RowNumber{7}) != nullptr);
  CHECK(cache.find(RowNumber{11}) == nullptr);
}

TEST_CASE("large rows that were read are shared, in half of the cache") {
  const std::size_t each = cached_row(1, 100'000)->footprint();
  RowCache cache{each * 6};
  for (int i = 11; i <= 16; ++i) cache.add_newest(cached_row(i, 100'000));
  cache.flushed(RowNumber{16});
  cache.was_read(cached_row(9));
  CHECK(cache.find(RowNumber{9}) == nullptr);
  for (int i = 1; i <= 4; ++i) cache.was_read(cached_row(i, 100'000));
  CHECK(cache.find(RowNumber{1}) == nullptr);
  CHECK(cache.find(RowNumber{2}) != nullptr);
  CHECK(cache.first() == RowNumber{14});
  CHECK(cache.bytes() == each * 6);
}

TEST_CASE("after a start, a flush of rows that were never cached changes nothing") {
  RowCache cache{0};
  cache.flushed(RowNumber{100});
  CHECK(cache.first() == RowNumber{});
  cache.add_newest(cached_row(101));
  cache.flushed(RowNumber{100});
  CHECK(cache.find(RowNumber{101}) != nullptr);
  CHECK(cache.first() == RowNumber{101});
  CHECK(cache.unflushed_bytes() == cached_row(1)->footprint());
  cache.flushed(RowNumber{101});
  CHECK(cache.find(RowNumber{101}) == nullptr);
  CHECK(cache.unflushed_bytes() == 0);
}
