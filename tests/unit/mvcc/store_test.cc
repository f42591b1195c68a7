#include "server/mvcc/store.h"

#include <map>
#include <set>

#include <doctest/doctest.h>

#include "tests/unit/mvcc/at_once.h"

using namespace quorate;
using namespace quorate::mvcc;

namespace {

class FakeLeases final : public LeaseLookup {
 public:
  std::set<std::int64_t> granted;
  std::map<std::string, std::int64_t> attached;

  [[nodiscard]] bool exists(LeaseId lease) const override {
    return granted.contains(lease.value());
  }
  void attach(LeaseId lease, std::string_view key) override {
    attached[std::string{key}] = lease.value();
  }
  void detach(std::string_view key) override { attached.erase(std::string{key}); }
  [[nodiscard]] LeaseId lease_of(std::string_view key) const override {
    const auto found = attached.find(std::string{key});
    return found == attached.end() ? LeaseId{} : LeaseId{found->second};
  }
};

// A store that keeps everything in memory, with shorthands for its operations.
struct StoreFixture {
  FakeLeases leases;
  Store store{std::size_t{1} << 20, leases};
  std::vector<const Row*> rows;

  Result<PutOutcome> put(std::string_view key, std::string_view value) {
    PutOp op;
    op.key = key;
    op.value = value;
    return store.put(op, rows);
  }
  DeleteOutcome remove(const KeyRange& range) { return remove_at_once(store, {range}, rows); }

  std::vector<std::string> keys_at(Revision at, std::int64_t limit = 0) {
    RangeOp op;
    op.range = KeyRange::all();
    op.limit = limit;
    auto scan = store.scan(op, at);
    std::vector<RowNumber> numbers;
    while (!scan.advance(store.index(), 2, numbers)) {
    }
    std::vector<std::string> keys;
    for (const RowNumber number : numbers) {
      keys.emplace_back((*store.cache().find(number))->key());
    }
    return keys;
  }
};

template <class T>
bool is_ok(const Result<T>& result) {
  return result.has_value();
}

Compare version_is(std::string_view key, std::int64_t version) {
  return {KeyRange::single(key), CompareTarget::version, CompareResult::equal, version, {}};
}

PutOp put_op(std::string_view key, std::string_view value) {
  PutOp op;
  op.key = key;
  op.value = value;
  return op;
}

}  // namespace

TEST_CASE("an empty store is at revision 1 and its first change makes revision 2") {
  StoreFixture f;
  CHECK(f.store.revision() == Revision{1});
  CHECK(f.put("a", "1")->revision == Revision{2});
  CHECK(f.store.revision() == Revision{2});
}

TEST_CASE("versions count puts since creation; a key that comes back begins anew") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "1")));
  REQUIRE(is_ok(f.put("a", "2")));
  CHECK(f.rows.back()->version() == 2);
  CHECK(f.rows.back()->create_revision() == Revision{2});
  CHECK(f.remove(KeyRange::single("a")).deleted == 1);
  CHECK(f.rows.back()->is_tombstone());
  CHECK(f.rows.back()->mod_revision() == Revision{4});
  REQUIRE(is_ok(f.put("a", "3")));
  CHECK(f.rows.back()->version() == 1);
  CHECK(f.rows.back()->create_revision() == Revision{5});
}

TEST_CASE("the index holds all fields of a key's newest row except the value") {
  StoreFixture f;
  f.leases.granted = {7};
  REQUIRE(is_ok(f.put("once", "1")));
  REQUIRE(is_ok(f.put("twice", "1")));
  PutOp op = put_op("twice", "2");
  op.lease = LeaseId{7};
  REQUIRE(is_ok(f.store.put(op, f.rows)));
  REQUIRE(is_ok(f.put("again", "1")));
  CHECK(f.remove(KeyRange::single("again")).deleted == 1);
  REQUIRE(is_ok(f.put("again", "2")));
  int keys = 0;
  f.store.index().visit(KeyRange::all(), {}, [&](const Found& found) {
    ++keys;
    const Row& row = **f.store.cache().find(found.row);
    const RowPtr known = f.store.row_without_value(found);
    REQUIRE(known);
    CHECK(known->key() == row.key());
    CHECK(known->value().empty());
    CHECK(known->mod_revision() == row.mod_revision());
    CHECK(known->create_revision() == row.create_revision());
    CHECK(known->version() == row.version());
    CHECK(known->lease() == row.lease());
    return KeyIndex::Visit::go_on;
  });
  CHECK(keys == 3);
  // The fields of older rows are not in the index.
  const auto old = f.store.index().find_at("twice", Revision{3});
  REQUIRE(old);
  CHECK_FALSE(f.store.row_without_value(*old));
}

TEST_CASE("deleting nothing makes no revision") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "1")));
  const auto outcome = f.remove(KeyRange::bounded("x", "z"));
  CHECK(outcome.deleted == 0);
  CHECK(outcome.revision == Revision{2});
  CHECK(f.store.revision() == Revision{2});
}

TEST_CASE("every change of a transaction has its revision's main and a sub of its own, in order") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("b", "1")));
  REQUIRE(is_ok(f.put("c", "1")));
  f.rows.clear();
  TxnOp txn;
  txn.success.emplace_back(put_op("a", "1"));
  txn.success.emplace_back(DeleteOp{KeyRange::bounded("b", "d"), false});
  auto nested = std::make_unique<TxnOp>();
  nested->success.emplace_back(put_op("e", "1"));
  txn.success.emplace_back(std::move(nested));
  REQUIRE(is_ok(txn_at_once(f.store, txn, f.rows)));
  REQUIRE(f.rows.size() == 4);
  const std::vector<std::string> keys{"a", "b", "c", "e"};
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(f.rows[i]->revision() == RevisionPair{Revision{4}, static_cast<std::int64_t>(i)});
    CHECK(f.rows[i]->key() == keys[i]);
  }
}

TEST_CASE("a read inside a transaction sees the writes before it and none after it") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "old")));
  TxnOp txn;
  RangeOp range;
  range.range = KeyRange::all();
  txn.success.emplace_back(range);
  txn.success.emplace_back(put_op("b", "1"));
  txn.success.emplace_back(range);
  const auto outcome = txn_at_once(f.store, txn, f.rows);
  REQUIRE(is_ok(outcome));
  const auto& first = std::get<RangeOutcome>(outcome->responses[0]);
  const auto& last = std::get<RangeOutcome>(outcome->responses[2]);
  CHECK(first.revision == Revision{2});
  CHECK(first.count == 1);
  CHECK(last.revision == Revision{3});
  CHECK(last.count == 2);
}

TEST_CASE("compares of nested transactions read the state before anything ran") {
  StoreFixture f;
  auto nested = std::make_unique<TxnOp>();
  nested->compares.push_back(version_is("a", 0));
  nested->success.emplace_back(put_op("b", "then"));
  nested->failure.emplace_back(put_op("b", "else"));
  TxnOp txn;
  txn.success.emplace_back(put_op("a", "1"));
  txn.success.emplace_back(std::move(nested));
  REQUIRE(is_ok(txn_at_once(f.store, txn, f.rows)));
  CHECK(f.rows.back()->value() == "then");
}

TEST_CASE("a transaction with one refused operation changes nothing") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "1")));
  TxnOp txn;
  txn.success.emplace_back(put_op("b", "1"));
  RangeOp future;
  future.range = KeyRange::single("a");
  future.at = Revision{100};
  txn.success.emplace_back(future);
  const auto before = f.rows.size();
  CHECK(txn_at_once(f.store, txn, f.rows).error().message == etcd_error::kFutureRevision().message);
  CHECK(f.rows.size() == before);
  CHECK(f.store.revision() == Revision{2});
}

TEST_CASE("a put attaches its key to its lease and leaves the one before") {
  StoreFixture f;
  f.leases.granted = {7, 8};
  PutOp op = put_op("k", "v");
  op.lease = LeaseId{9};
  CHECK(f.store.put(op, f.rows).error().message == etcd_error::kLeaseNotFound().message);
  op.lease = LeaseId{7};
  REQUIRE(is_ok(f.store.put(op, f.rows)));
  CHECK(f.leases.attached["k"] == 7);
  op.keeps_lease = true;
  op.lease = LeaseId{};
  REQUIRE(is_ok(f.store.put(op, f.rows)));
  CHECK(f.leases.attached["k"] == 7);
  CHECK(f.rows.back()->lease() == LeaseId{7});
  REQUIRE(is_ok(f.put("k", "w")));
  CHECK(!f.leases.attached.contains("k"));
}

TEST_CASE("a put that keeps the value of a missing key is refused") {
  StoreFixture f;
  PutOp op = put_op("k", "");
  op.keeps_value = true;
  CHECK(f.store.put(op, f.rows).error().message == etcd_error::kKeyNotFound().message);
}

TEST_CASE("a put that keeps a value gets an empty one if its transaction deleted the key") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("k", "v")));
  PutOp keep = put_op("k", "");
  keep.keeps_value = true;
  TxnOp txn;
  txn.success.emplace_back(DeleteOp{KeyRange::from("a"), false});
  txn.success.emplace_back(keep);
  REQUIRE(is_ok(txn_at_once(f.store, txn, f.rows)));
  CHECK(f.rows.back()->value().empty());
  CHECK(f.rows.back()->version() == 1);
}

TEST_CASE("compaction is refused for the past and the future and forbids older reads") {
  StoreFixture f;
  for (int i = 0; i < 4; ++i) REQUIRE(is_ok(f.put("a", "x")));
  CHECK(f.store.compact(Revision{6}).error().message == etcd_error::kFutureRevision().message);
  CHECK(is_ok(f.store.compact(Revision{0})));
  CHECK(f.store.compact(Revision{0}).error().message == etcd_error::kCompacted().message);
  CHECK(is_ok(f.store.compact(Revision{3})));
  CHECK(f.store.compact(Revision{3}).error().message == etcd_error::kCompacted().message);
  CHECK(f.store.read_revision(Revision{2}).error().message == etcd_error::kCompacted().message);
  CHECK(f.store.read_revision(Revision{3}).value() == Revision{3});
  CHECK(f.store.read_revision(Revision{0}).value() == Revision{5});
  CHECK(f.store.read_revision(Revision{6}).error().message ==
        etcd_error::kFutureRevision().message);
}

TEST_CASE("a missing key compares as zero, but every comparison of its value fails") {
  StoreFixture f;
  const auto holds = [&](CompareTarget target, CompareResult result) {
    TxnOp txn;
    txn.compares.push_back({KeyRange::single("none"), target, result, 0, {}});
    return txn_at_once(f.store, txn, f.rows)->succeeded;
  };
  CHECK(holds(CompareTarget::version, CompareResult::equal));
  CHECK(holds(CompareTarget::lease, CompareResult::equal));
  CHECK(!holds(CompareTarget::mod, CompareResult::greater));
  CHECK(!holds(CompareTarget::value, CompareResult::equal));
  CHECK(!holds(CompareTarget::value, CompareResult::not_equal));
  CHECK(holds(CompareTarget::unknown, CompareResult::equal));
  CHECK(holds(CompareTarget::version, CompareResult::unknown));
}

TEST_CASE("a compare over a range holds only if it does for every key") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "1")));
  REQUIRE(is_ok(f.put("b", "1")));
  const auto all_have = [&](std::int64_t version) {
    TxnOp txn;
    txn.compares.push_back(
        {KeyRange::bounded("a", "c"), CompareTarget::version, CompareResult::equal, version, {}});
    return txn_at_once(f.store, txn, f.rows)->succeeded;
  };
  CHECK(all_have(1));
  REQUIRE(is_ok(f.put("b", "2")));
  CHECK(!all_have(1));
  CHECK(!all_have(2));
}

TEST_CASE("a scan in slices gives the same keys as in one go, at every revision") {
  StoreFixture f;
  for (const char* key : {"a", "c", "b", "e", "d"}) REQUIRE(is_ok(f.put(key, "1")));
  f.remove(KeyRange::bounded("b", "d"));
  CHECK(f.keys_at(Revision{6}) == std::vector<std::string>{"a", "b", "c", "d", "e"});
  CHECK(f.keys_at(Revision{4}) == std::vector<std::string>{"a", "b", "c"});
  CHECK(f.keys_at(Revision{7}) == std::vector<std::string>{"a", "d", "e"});
  CHECK(f.keys_at(Revision{1}).empty());
  // One more than the limit, so that the reader learns whether there are more.
  CHECK(f.keys_at(Revision{6}, 2) == std::vector<std::string>{"a", "b", "c"});
}

TEST_CASE("a scan goes on at its revision while the store changes between slices") {
  StoreFixture f;
  for (const char* key : {"a", "b", "c", "d"}) REQUIRE(is_ok(f.put(key, "1")));
  RangeOp op;
  auto scan = f.store.scan(op, Revision{5});
  std::vector<RowNumber> numbers;
  CHECK(!scan.advance(f.store.index(), 2, numbers));
  f.remove(KeyRange::all());
  REQUIRE(is_ok(f.put("c", "2")));
  REQUIRE(is_ok(f.put("cc", "2")));
  while (!scan.advance(f.store.index(), 2, numbers)) {
  }
  REQUIRE(numbers.size() == 4);
  CHECK((*f.store.cache().find(numbers[2]))->value() == "1");
  CHECK(scan.count() == 4);
}

TEST_CASE("a descending scan meets the same keys backwards") {
  StoreFixture f;
  for (const char* key : {"a", "b", "c", "d", "e"}) REQUIRE(is_ok(f.put(key, "1")));
  RangeOp op;
  op.order = SortOrder::descend;
  auto scan = f.store.scan(op, Revision{6});
  std::vector<RowNumber> numbers;
  while (!scan.advance(f.store.index(), 2, numbers)) {
  }
  std::string seen;
  for (const RowNumber number : numbers) seen += (*f.store.cache().find(number))->key();
  CHECK(seen == "edcba");
}

TEST_CASE("a put names the row whose value it keeps, if that is not in memory") {
  FakeLeases leases;
  Store store{0, leases};  // nothing stays once it is flushed
  std::vector<const Row*> rows;
  REQUIRE(is_ok(store.put(put_op("a", "1"), rows)));
  PutOp keep = put_op("a", "");
  keep.keeps_value = true;
  WantedRows wanted;
  CHECK(store.has_row_for(keep, wanted));
  const RowPtr held = *store.cache().find(RowNumber{1});
  store.flushed(RowNumber{1});
  CHECK(store.has_row_for(put_op("a", "3"), wanted));
  CHECK(!store.has_row_for(keep, wanted));
  CHECK(wanted.numbers() == std::vector<RowNumber>{RowNumber{1}});
  wanted.arrived({held});
  CHECK(store.has_row_for(keep, wanted));
  REQUIRE(is_ok(store.put(keep, rows, &wanted)));
  CHECK(rows.back()->value() == "1");
}

TEST_CASE("a table rebuilt from its rows goes on where it was") {
  StoreFixture f;
  REQUIRE(is_ok(f.put("a", "1")));
  REQUIRE(is_ok(f.put("a", "2")));
  f.remove(KeyRange::single("a"));
  REQUIRE(is_ok(f.put("b", "1")));
  Store again{0, f.leases};
  for (const Row* row : f.rows) again.restore(*row);
  again.restored(Revision{-1}, Revision{-1});
  CHECK(again.revision() == Revision{5});
  std::vector<const Row*> rows;
  REQUIRE(is_ok(again.put(put_op("b", "2"), rows)));
  CHECK(rows[0]->number() == RowNumber{5});
  CHECK(rows[0]->version() == 2);
  CHECK(rows[0]->create_revision() == Revision{5});
  REQUIRE(is_ok(again.put(put_op("a", "3"), rows)));
  CHECK(rows[1]->version() == 1);
}
