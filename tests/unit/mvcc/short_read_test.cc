#include "server/mvcc/read/short_read.h"

#include <atomic>
#include <string>
#include <thread>

#include <doctest/doctest.h>

#include "tests/unit/mvcc/no_leases.h"

namespace quorate::mvcc {
namespace {

// Its cache drops each row that is flushed.
struct SharedStore {
  NoLeases leases;
  Store store{0, leases};
  ReadResident no_rows = [](auto /*numbers*/, auto /*rows*/, auto /*bytes_max*/) {};

  void put(std::string_view key, std::string_view value) {
    std::vector<const Row*> rows;
    REQUIRE(store.put({.key = key, .value = value}, rows).has_value());
  }
};

TEST_CASE_FIXTURE(SharedStore, "a short read sees its revision, and not the later ones") {
  put("a", "1");
  put("a", "2");
  put("b", "3");
  const auto found = read_short(store, {}, Revision{2}, no_rows).value_or(ShortRead{});
  REQUIRE(found.rows.size() == 1);
  CHECK(found.rows[0]->value() == "1");
  CHECK(found.count == 1);
  CHECK(!read_short(store, {.at = Revision{3}}, Revision{2}, no_rows));
  REQUIRE(store.compact(Revision{3}).has_value());
  CHECK(!read_short(store, {}, Revision{2}, no_rows));
}

TEST_CASE_FIXTURE(SharedStore, "a short read takes only the row that the index expects") {
  put("a", "1");
  const RowPtr row = *store.cache().find(RowNumber{1});
  store.flushed(RowNumber{1});
  const auto with = [&](std::string_view key) {
    return read_short(store, {}, Revision{2}, [&](auto, std::span<RowPtr> rows, auto) {
      rows[0] = RowPtr::make(row->fields(), key, row->value());
    });
  };
  CHECK(!read_short(store, {}, Revision{2}, no_rows));
  CHECK(with("a"));
  CHECK(!with("b"));
}

TEST_CASE_FIXTURE(SharedStore, "a short read finds nothing while a snapshot replaces the store") {
  put("a", "1");
  store.clear();
  CHECK(!read_short(store, {}, Revision{1}, no_rows));
  store.restored(Revision{1}, Revision{-1});
  CHECK(read_short(store, {}, Revision{1}, no_rows));
}

TEST_CASE_FIXTURE(SharedStore, "a short read returns no part of a long range") {
  for (int i = 0; i < 1100; ++i) put(std::to_string(i), "");
  CHECK(!read_short(store, {}, store.revision(), no_rows));
}

TEST_CASE_FIXTURE(SharedStore, "another thread reads whole revisions while the index grows") {
  std::atomic<std::int64_t> newest = 1;
  std::int64_t wrong = 0;
  constexpr std::int64_t kLast = 1000;
  std::jthread reader{[&] {
    for (std::int64_t at = 0; at < kLast;) {
      at = newest;
      const auto found = read_short(store, {}, Revision{at}, no_rows);
      if (!found || found->count != at - 1 || std::ssize(found->rows) != at - 1) ++wrong;
    }
  }};
  for (; newest < kLast; ++newest) put(std::to_string(newest * 7919 % kLast), "v");
  reader.join();
  CHECK(wrong == 0);
}

}  // namespace
}  // namespace quorate::mvcc
