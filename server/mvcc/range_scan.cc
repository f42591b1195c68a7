#include "server/mvcc/range_scan.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace quorate::mvcc {
namespace {

// Of the index, including the keys that do not exist at the scan's revision.
constexpr std::size_t kEntriesPerSlice = 10'000;

KeyCursor::Order order_of(const RangeOp& op) {
  const bool descends = op.order == SortOrder::descend && op.target == SortTarget::key;
  return descends ? KeyCursor::Order::descending : KeyCursor::Order::ascending;
}

bool is_filtered(const RangeOp& op) {
  return op.min_mod != Revision{} || op.max_mod != Revision{} || op.min_create != Revision{} ||
         op.max_create != Revision{};
}

// One extra row shows whether the range has more than the limit.
std::int64_t one_more(std::int64_t limit) {
  return std::min(limit, std::numeric_limits<std::int64_t>::max() - 1) + 1;
}

}  // namespace

// Another target than the key sorts even without an order. etcd then applies the limit first, and
// returns the wrong keys. A range changes nothing, so the members still store the same data.
bool needs_all_rows(const RangeOp& op) {
  return is_filtered(op) || op.target != SortTarget::key;
}

RangeScan::RangeScan(const RangeOp& op, Revision at)
    : cursor_{op.range, at, order_of(op)},
      at_{at},
      min_mod_{op.min_mod},
      max_mod_{op.max_mod},
      limit_{op.limit > 0 && !needs_all_rows(op) ? one_more(op.limit) : -1} {
  if (op.is_count_only) limit_ = 0;
}

bool RangeScan::advance(const KeyIndex& index, std::size_t keys_max, std::vector<RowNumber>& rows) {
  return advance(index, keys_max, [&rows](const Found& found) { rows.push_back(found.row); });
}

bool RangeScan::advance(const KeyIndex& index, std::size_t keys_max, Take take) {
  Effort effort{std::max(keys_max, kEntriesPerSlice)};
  return advance(index, effort, keys_max, take);
}

bool RangeScan::advance(const KeyIndex& index, Effort& effort, std::vector<RowNumber>& rows) {
  return advance(index, effort, std::numeric_limits<std::size_t>::max(),
                 [&rows](const Found& found) { rows.push_back(found.row); });
}

bool RangeScan::advance(const KeyIndex& index, Effort& effort, std::size_t keys_max, Take take) {
  // The tree counts the live keys. Counting at an older revision needs a walk.
  if (!std::exchange(is_started_, true) && cursor_.rest().shape() != KeyRange::Shape::single &&
      at_ >= index.last_revision()) {
    count_ = index.count(cursor_.rest());
    is_counted_ = true;
    effort.spend(2 * Effort::kSearch);
  }
  const auto is_cut = [this] { return is_counted_ && limit_ == 0; };
  if (is_cut()) return true;
  std::size_t visited = 0;
  const bool is_at_end = cursor_.advance(index, effort, [&](const Found& found) {
    if (counts(found)) take(found);
    return is_cut() || ++visited >= keys_max ? KeyIndex::Visit::stop : KeyIndex::Visit::go_on;
  });
  return is_at_end || is_cut();
}

bool RangeScan::counts(const Found& found) {
  if (!is_counted_) ++count_;
  if (limit_ == 0) return false;
  if (min_mod_ != Revision{} && found.mod_revision < min_mod_) return false;
  if (max_mod_ != Revision{} && found.mod_revision > max_mod_) return false;
  if (limit_ > 0) --limit_;
  return true;
}

}  // namespace quorate::mvcc
