// The index and counters that are built from the backend's rows, for Store::restore(). Building
// them is the largest part of a start. Thread: any one thread at a time.
#pragma once

#include <algorithm>

#include "server/mvcc/key_index.h"
#include "server/mvcc/row.h"

namespace quorate::mvcc {

// Thread: any one thread at a time.
class RestoredRows {
 public:
  // Call for every row of the backend. The rows of each key must come in order.
  void add(const Row& row) {
    index_.restore(row);
    last_row_ = std::max(last_row_, row.number());
    newest_ = std::max(newest_, row.mod_revision());
  }

 private:
  friend class Store;

  KeyIndex index_;
  Revision newest_{1};
  RowNumber last_row_;
};

}  // namespace quorate::mvcc
