// The contents of a backend, in maps.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "server/replica/apply/restored.h"
#include "tests/unit/v2store/row_store.h"

namespace quorate::replica::testing {

struct BackendContents {
  std::map<RowNumber, mvcc::RowPtr> rows;
  std::map<std::pair<Bucket, std::string>, std::string> buckets;
  v2store::RowStore v2_store;
  Index applied;
  Term term;

  // Requires: the batch's rows are new, and its applied index is not below `applied`.
  void write(BackendBatch batch);
  // Requires: all these rows exist. The same holds for read().
  void drop(const std::vector<RowNumber>& numbers);
  [[nodiscard]] std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& numbers) const;
  [[nodiscard]] std::vector<mvcc::RowPtr> part_of(const HistoryPart& part) const;
  [[nodiscard]] RowNumber first_row_of(Revision main) const;
  [[nodiscard]] RowNumber last_row() const;
  [[nodiscard]] std::uint32_t sum(Revision at, std::span<const RowNumber> without) const;
  [[nodiscard]] Restored state() const;  // valid as long as this object
  // A copy as another member would hold it: the rows count from 1, without gaps.
  [[nodiscard]] BackendContents renumbered() const;
};

}  // namespace quorate::replica::testing
