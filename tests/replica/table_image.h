// What a table's file holds, in maps.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "server/replica/apply/restored.h"
#include "tests/v2/store/row_store.h"

namespace quorate::replica::testing {

struct SqliteSnapshot {
  std::map<RowNumber, mvcc::RowPtr> rows;
  std::map<std::pair<Bucket, std::string>, std::string> buckets;
  v2store::RowStore v2_store;
  Index applied;
  Term term;

  // Requires: its rows are not there yet, and it is not older than what is there.
  void write(BackendBatch batch);
  // Requires: all are there, as for read().
  void drop(const std::vector<RowNumber>& numbers);
  [[nodiscard]] std::vector<mvcc::RowPtr> read(const std::vector<RowNumber>& numbers) const;
  [[nodiscard]] std::vector<mvcc::RowPtr> part_of(const HistoryPart& part) const;
  [[nodiscard]] RowNumber meta_of(Revision main) const;
  [[nodiscard]] RowNumber last_row() const;
  [[nodiscard]] Restored state() const;  // valid as long as this
  // As another member holds it: its rows count from 1, without gaps.
  [[nodiscard]] SqliteSnapshot renumbered() const;
};

}  // namespace quorate::replica::testing
