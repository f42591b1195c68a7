// Finds the rows of a history that a compaction keeps. Its memory follows the number of keys that
// exist at one time, however long the history is.
#pragma once

#include <cstdint>
#include <vector>

#include "server/mvcc/key_index.h"
#include "server/mvcc/stored_form.h"

namespace quorate::datadir {

// Thread: one thread.
class KeptRows {
 public:
  explicit KeptRows(Revision compacted) : compacted_{compacted} {}

  // Call with all rows in the order of the history, and then call finish().
  void add(const mvcc::StoredRow& row);
  void finish();

  [[nodiscard]] bool contains(const mvcc::StoredRow& row) const;
  // False if no kept row has a revision after `after` and up to `last`.
  [[nodiscard]] bool may_have_any(Revision after, Revision last) const;
  // contains() accepts more rows only if a transaction has put one key twice.
  [[nodiscard]] std::int64_t count_min() const { return index_.live_keys() + recent_count_; }

 private:
  [[nodiscard]] bool is_recent(const mvcc::Row::Fields& row) const;

  Revision compacted_;
  mvcc::KeyIndex index_;                // of the rows up to `compacted_`
  std::int64_t uncompacted_count_ = 0;  // rows that the index has got since it was last compacted
  std::int64_t recent_count_ = 0;
  std::vector<Revision> revisions_;  // of the keys that exist at `compacted_`, ascending
};

}  // namespace quorate::datadir
