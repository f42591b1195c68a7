// What the rows of a file come to, for a table to take over: the largest part of a start.
#pragma once

#include <algorithm>

#include "server/mvcc/key_index.h"
#include "server/mvcc/row.h"

namespace quorate::mvcc {

// Thread: any one thread at a time.
class RestoredRows {
 public:
  // All rows of the file, those of each key in order.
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
