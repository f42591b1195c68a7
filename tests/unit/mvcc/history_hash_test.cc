// The hashes are those of etcd 3.4.23's HashKV after the same commands.
#include "server/mvcc/history_hash.h"

#include <doctest/doctest.h>

#include "server/mvcc/store.h"
#include "tests/unit/mvcc/at_once.h"
#include "tests/unit/mvcc/no_leases.h"

using namespace quorate;
using namespace quorate::mvcc;

namespace {

struct HashFixture {
  NoLeases leases;
  Store store{std::size_t{1} << 20, leases};
  std::vector<const Row*> rows;  // every row ever written

  void put(std::string_view key, std::string_view value) {
    PutOp op;
    op.key = key;
    op.value = value;
    REQUIRE(store.put(op, rows).has_value());
  }
  void remove(std::string_view key) { (void)remove_at_once(store, {KeyRange::single(key)}, rows); }
  [[nodiscard]] std::uint32_t hash() const {
    HistoryHash hash{store, store.revision()};
    while (!hash.prepare()) continue;
    for (const Row* row : rows) (void)hash.add(*row);
    return hash.value();
  }
};

}  // namespace

TEST_CASE("HashKV ignores compacted rows, even if they are still stored") {
  HashFixture f;
  f.put("o", "1");
  f.remove("o");
  f.put("a", "1");
  REQUIRE(f.store.compact(Revision{4}).has_value());
  CHECK(f.hash() == 2377487113);
}

TEST_CASE("HashKV counts the rows that a compaction kept, even if no key is left") {
  HashFixture f;
  f.put("o", "1");
  f.remove("o");
  f.put("a", "1");
  REQUIRE(f.store.compact(Revision{4}).has_value());
  f.remove("a");
  CHECK(f.hash() == 3047722453);
}

TEST_CASE("a prepared hash names the kept rows, and searches the index for none of them") {
  constexpr int kKeys = 10'000;  // for several slices
  HashFixture f;
  for (int i = 0; i < 2 * kKeys; ++i) f.put(std::to_string(i % kKeys), "v");
  REQUIRE(f.store.compact(f.store.revision()).has_value());
  const std::uint32_t expected = f.hash();

  HistoryHash hash{f.store, f.store.revision()};
  CHECK_FALSE(hash.prepare());
  while (!hash.prepare()) continue;
  f.store.restore(KeyIndex{});
  RowNumber last;
  for (std::size_t i = kKeys; i < f.rows.size(); ++i) {
    REQUIRE_FALSE(hash.kept_after(last).empty());
    last = hash.kept_after(last).front();
    REQUIRE(last == f.rows[i]->number());
    (void)hash.add(*f.rows[i]);
  }
  CHECK(hash.kept_after(last).empty());
  CHECK(hash.value() == expected);
}

TEST_CASE("HashKV shows a kept row whose key or value is corrupt") {
  HashFixture f;
  f.put("a", "1");
  f.put("b", "1");
  REQUIRE(f.store.compact(Revision{3}).has_value());
  const std::uint32_t intact = f.hash();
  for (const auto& [key, value] : {std::pair{"c", "1"}, std::pair{"a", "2"}}) {
    const RowPtr corrupt = RowPtr::make(f.rows[0]->fields(), key, value);
    const Row* const row = std::exchange(f.rows[0], corrupt.get());
    CHECK(f.hash() != intact);
    f.rows[0] = row;
  }
}
