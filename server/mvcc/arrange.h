// The last step of a range read: filter, sort and limit the fetched rows, one row at a time.
#pragma once

#include <cstddef>

#include "server/mvcc/operation.h"
#include "server/mvcc/row.h"
#include "server/mvcc/slices/sorted_runs.h"

namespace quorate::mvcc {

// Add all rows in the order of the scan, then take those of the response. Thread: main.
class Arranger {
 public:
  explicit Arranger(const RangeOp& op);

  void add(RowPtr row);
  // Null after the last row.
  [[nodiscard]] RowPtr take();
  // True if the limit cuts off matching rows.
  [[nodiscard]] bool has_more() const { return matched_ > limit_; }
  // Frees some of the rows that were not taken. True if none is left.
  bool drop_some();

 private:
  struct Order {
    SortTarget target;
    bool descends;
    bool operator()(const RowPtr& a, const RowPtr& b) const;
  };

  RangeOp op_;  // without its range
  std::size_t limit_;
  std::size_t matched_ = 0;
  std::size_t taken_ = 0;
  SortedRuns<RowPtr, Order> rows_;
};

}  // namespace quorate::mvcc
