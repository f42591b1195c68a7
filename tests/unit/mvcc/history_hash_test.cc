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
