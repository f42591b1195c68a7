// A list of rows that is filled from several sources. A null is a gap: a row that is still missing.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "common/ensure.h"
#include "server/mvcc/row.h"

namespace quorate::mvcc {

// Requires: rows[i] is the place of row numbers[i].
[[nodiscard]] inline std::vector<RowNumber> missing_numbers(std::span<const RowNumber> numbers,
                                                            std::span<const RowPtr> rows) {
  std::vector<RowNumber> missing;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (!rows[i]) missing.push_back(numbers[i]);
  }
  return missing;
}

// Requires: `found` has the rows of missing_numbers(), in that order.
inline void fill_gaps(std::span<RowPtr> rows, std::vector<RowPtr> found) {
  auto next = found.begin();
  for (RowPtr& row : rows) {
    if (row) continue;
    ENSURE(next != found.end());
    row = std::move(*next++);
  }
}

}  // namespace quorate::mvcc
