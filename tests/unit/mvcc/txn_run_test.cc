#include "server/mvcc/txn/txn_run.h"

#include <deque>
#include <map>
#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/mvcc/at_once.h"
#include "tests/unit/mvcc/no_leases.h"

using namespace quorate;
using namespace quorate::mvcc;

namespace {

constexpr std::size_t kAnyRows = std::numeric_limits<std::size_t>::max();

std::string told(const std::vector<RowNumber>& rows) {
  std::string text;
  for (const RowNumber row : rows) text += " " + std::to_string(row.value());
  return text;
}

std::string told(const TxnOutcome& txn) {
  std::string text = (txn.succeeded ? "then@" : "else@") + std::to_string(txn.revision.value());
  for (const OpOutcome& each : txn.responses) {
    if (const auto* range = std::get_if<RangeOutcome>(&each)) {
      text += "(range@" + std::to_string(range->revision.value()) + " " +
              std::to_string(range->count) + ":" + told(range->rows) + ")";
    } else if (const auto* put = std::get_if<PutOutcome>(&each)) {
      text += "(put " + std::to_string(put->previous.value_or(RowNumber{}).value()) + ")";
    } else if (const auto* removal = std::get_if<DeleteOutcome>(&each)) {
      text += "(delete " + std::to_string(removal->deleted) + ":" + told(removal->previous) + ")";
    } else {
      text += "(" + told(*std::get<std::unique_ptr<TxnOutcome>>(each)) + ")";
    }
  }
  return text;
}

std::string told(const Result<TxnOutcome>& txn) {
  return txn ? told(*txn) : txn.error().message;
}

// A store without a cache: each published row is only in `backend`.
struct ColdStore {
  // True when the run is done.
  bool run_slice(TxnRun& run, WantedRows& wanted, std::size_t units) {
    Effort effort{units};
    const Progress progress = run.advance(effort, wanted);
    if (progress != Progress::needs_rows) return progress == Progress::done;
    std::vector<RowPtr> rows;
    for (const RowNumber number : wanted.numbers()) rows.push_back(backend.at(number));
    wanted.arrived(std::move(rows));
    return false;
  }

  void publish() {
    std::vector<const Row*> rows;
    store.publish(rows);
    for (const Row* row : rows) backend[row->number()] = *store.cache().find(row->number());
    store.flushed(store.last_row());
  }

  // What a client reads: the count, and the rows.
  [[nodiscard]] std::string listing() const {
    RangeScan scan = store.scan({}, store.revision());
    std::vector<RowNumber> rows;
    while (!scan.advance(store.index(), 1000, rows)) {
    }
    return std::to_string(scan.count()) + ":" + told(rows) + " " + told({store.last_row()});
  }

  NoLeases leases;
  Store store{0, leases};
  std::map<RowNumber, RowPtr> backend;
};

class RandomTxns {
 public:
  explicit RandomTxns(Rng& rng) : rng_{rng} {}

  TxnOp make(bool may_write, int depth = 2) {
    TxnOp txn;
    for (auto n = rng_.below(3); n > 0; --n) {
      txn.compares.push_back({range(), static_cast<CompareTarget>(rng_.below(5)),
                              static_cast<CompareResult>(rng_.below(4)), rng_.between(0, 4),
                              text(2)});
    }
    for (auto* ops : {&txn.success, &txn.failure}) {
      for (auto n = rng_.below(6); n > 0; --n) ops->push_back(op(may_write, depth));
    }
    return txn;
  }

 private:
  Op op(bool may_write, int depth) {
    const auto kind = rng_.below(may_write ? 12 : 3);
    if (kind == 0 && depth > 0) return std::make_unique<TxnOp>(make(may_write, depth - 1));
    if (kind == 3) return DeleteOp{range(), rng_.chance(1, 2)};
    if (kind > 3) return PutOp{text(40), text(2), {}, rng_.chance(1, 20), false, rng_.chance(1, 2)};
    return RangeOp{.range = range(),
                   .limit = rng_.between(0, 3),
                   .order = rng_.chance(1, 3) ? SortOrder::descend : SortOrder::none,
                   .is_count_only = rng_.chance(1, 5)};
  }
  KeyRange range() {
    const std::string_view begin = text(40);
    return rng_.chance(1, 3) ? KeyRange::single(begin) : KeyRange::bounded(begin, text(40));
  }
  std::string_view text(std::uint64_t kinds) {
    return texts_.emplace_back(1, static_cast<char>('A' + rng_.below(kinds)));
  }

  Rng& rng_;
  std::deque<std::string> texts_;
};

void fill_store(Store& store, int keys) {
  std::vector<const Row*> rows;
  for (int i = 0; i < keys; ++i) {
    REQUIRE(store.put({.key = std::to_string(i), .value = "v"}, rows).has_value());
  }
}

}  // namespace

TEST_CASE("a transaction in slices does the same as at once, and no reader sees a part of it") {
  for (const auto seed : test_seeds(40)) {
    CAPTURE(seed);
    Rng rng{seed};
    RandomTxns txns{rng};
    NoLeases leases;
    Store whole{std::size_t{1} << 30, leases};
    std::vector<const Row*> rows;
    ColdStore cold;
    for (int round = 0; round < 30; ++round) {
      // The reader begins first, and the writer overtakes it or not.
      const TxnOp reading = txns.make(false);
      const std::string read = told(txn_at_once(whole, reading, rows));
      TxnRun reader{cold.store, reading, kAnyRows};
      WantedRows for_reader;
      bool has_read = false;
      const TxnOp writing = txns.make(true);
      TxnRun writer{cold.store, writing, kAnyRows};
      WantedRows for_writer;
      const std::string before = cold.listing();
      while (!cold.run_slice(writer, for_writer, 1 + rng.below(60))) {
        REQUIRE(cold.listing() == before);
        if (!has_read && rng.chance(1, 3)) has_read = cold.run_slice(reader, for_reader, 1);
      }
      REQUIRE(cold.listing() == before);
      cold.publish();
      while (!has_read) has_read = cold.run_slice(reader, for_reader, 1 + rng.below(60));
      REQUIRE(told(reader.take_outcome()) == read);
      REQUIRE(told(writer.take_outcome()) == told(txn_at_once(whole, writing, rows)));
    }
    REQUIRE(rows.size() == cold.backend.size());
    for (const Row* row : rows) {
      const Row& same = *cold.backend.at(row->number());
      CHECK(same.key() == row->key());
      CHECK(same.value() == row->value());
      CHECK(same.revision() == row->revision());
    }
  }
}

TEST_CASE("compares, ranges and deletions skip deleted keys in bulk") {
  NoLeases leases;
  Store store{std::size_t{1} << 30, leases};
  fill_store(store, 3000);
  std::vector<const Row*> rows;
  (void)remove_at_once(store, {}, rows);
  TxnOp txn;
  SUBCASE("compare") {
    txn.compares.push_back({KeyRange::all(), CompareTarget::mod, CompareResult::equal, 0, {}});
  }
  SUBCASE("range") {
    txn.success.emplace_back(RangeOp{.limit = 1});
  }
  SUBCASE("descending range") {
    txn.success.emplace_back(RangeOp{.order = SortOrder::descend});
  }
  SUBCASE("deletion") {
    txn.success.emplace_back(DeleteOp{});
  }
  TxnRun run{store, txn, kAnyRows};
  WantedRows wanted;
  int slices = 1;
  for (Effort effort{100}; run.advance(effort, wanted) != Progress::done; effort = Effort{100}) {
    ++slices;
  }
  CHECK(slices <= 3);
  CHECK(run.take_outcome()->succeeded);
}

TEST_CASE("a transaction that names too many rows leaves out ranges, but no write") {
  NoLeases leases;
  Store store{std::size_t{1} << 30, leases};
  fill_store(store, 10);
  TxnOp txn;
  for (int i = 0; i < 3; ++i) txn.success.emplace_back(RangeOp{});
  txn.success.emplace_back(PutOp{.key = "last", .value = "v"});
  TxnRun run{store, txn, 15};
  Effort effort = Effort::unlimited();
  WantedRows wanted;
  REQUIRE(run.advance(effort, wanted) == Progress::done);
  const auto outcome = run.take_outcome();
  CHECK(outcome->lacks_rows);
  CHECK(std::get<RangeOutcome>(outcome->responses[2]).rows.empty());
  CHECK(store.index().find("last").has_value());
}

TEST_CASE("the cache releases the rows of a large write in slices") {
  NoLeases leases;
  Store store{0, leases};
  for (int i = 0; i < 30'000; ++i) store.stage_put({.key = "k", .value = {}}, nullptr);
  std::vector<const Row*> rows;
  store.publish(rows);
  store.flushed(store.last_row());
  CHECK(store.cache().is_releasing());
  CHECK(store.cache().bytes() > 0);
  store.flushed({});
  CHECK(!store.cache().is_releasing());
  CHECK(store.cache().bytes() == 0);
  CHECK(store.unflushed_bytes() == 0);
}
