#include "server/mvcc/arrange.h"

#include <algorithm>
#include <string>

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::mvcc;

namespace {

RowPtr row(std::string_view key, std::string_view value, std::int64_t create, std::int64_t mod,
           std::int64_t version) {
  Row::Fields fields;
  fields.revision = {Revision{mod}, 0};
  fields.create_revision = Revision{create};
  fields.version = version;
  return RowPtr::make(fields, key, value);
}

std::vector<RowPtr> rows() {
  return {row("a", "3", 2, 9, 4), row("b", "1", 3, 3, 1), row("c", "2", 4, 8, 2)};
}

std::string keys(const std::vector<RowPtr>& list) {
  std::string out;
  for (const auto& each : list) out += each->key();
  return out;
}

// Returns true if the limit has cut off rows.
bool arrange(const RangeOp& op, std::vector<RowPtr>& list) {
  Arranger arranger{op};
  for (RowPtr& each : std::exchange(list, {})) arranger.add(std::move(each));
  while (RowPtr each = arranger.take()) list.push_back(std::move(each));
  return arranger.has_more();
}

}  // namespace

TEST_CASE("rows sort by any target; a target without an order ascends, as in etcd") {
  const std::pair<SortTarget, const char*> expected[] = {{SortTarget::key, "abc"},
                                                         {SortTarget::version, "bca"},
                                                         {SortTarget::create, "abc"},
                                                         {SortTarget::mod, "bca"},
                                                         {SortTarget::value, "bca"}};
  for (const auto& [target, order] : expected) {
    RangeOp op;
    op.target = target;
    auto list = rows();
    CHECK(!arrange(op, list));
    CHECK(keys(list) == order);
    op.order = SortOrder::descend;
    list = rows();
    CHECK(!arrange(op, list));
    std::string reversed{order};
    std::reverse(reversed.begin(), reversed.end());
    CHECK(keys(list) == reversed);
  }
}

TEST_CASE("filters drop rows before the limit cuts") {
  RangeOp op;
  op.min_mod = Revision{4};
  op.limit = 1;
  auto list = rows();
  CHECK(arrange(op, list));
  CHECK(keys(list) == "a");
  op.max_create = Revision{3};
  list = rows();
  CHECK(!arrange(op, list));
  CHECK(keys(list) == "a");
}

TEST_CASE("rows of equal rank keep their order, also when they are too many for one sorted run") {
  std::vector<RowPtr> all;
  for (int i = 0; i < 10'000; ++i) all.push_back(row(std::to_string(i), "", 1, 1, i * 7919 % 50));
  RangeOp op;
  op.target = SortTarget::version;
  op.order = SortOrder::descend;
  auto sorted = all;
  std::ranges::stable_sort(sorted, std::greater{}, [](const RowPtr& of) { return of->version(); });
  for (const std::int64_t limit : {0, 5000, 300}) {
    op.limit = limit;
    auto list = all;
    CHECK(arrange(op, list) == (limit > 0));
    if (limit > 0) sorted.resize(static_cast<std::size_t>(limit));
    CHECK(keys(list) == keys(sorted));
  }
}
