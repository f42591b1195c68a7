// Walks a range of the key index in slices, so that a long read never holds up writes.
#pragma once

#include <string>
#include <vector>

#include "server/mvcc/key_index.h"
#include "server/mvcc/operation.h"

namespace quorate::mvcc {

// Thread: main. The scan copies its bounds. Its owner must pin the revision, so that it is not
// compacted before the scan is done.
class RangeScan {
 public:
  // `at`: the revision to read at; `newest`: the store's current revision.
  RangeScan(const RangeOp& op, Revision at, Revision newest);

  // Visits about `keys_max` more keys and calls `take` for those that may belong to the response.
  // True when the range is done.
  using Take = FunctionRef<void(const Found&)>;
  bool advance(const KeyIndex& index, std::size_t keys_max, Take take);
  // The same; appends their rows.
  bool advance(const KeyIndex& index, std::size_t keys_max, std::vector<RowNumber>& rows);

  // Keys in the range at the revision. Complete once advance() returned true.
  [[nodiscard]] std::int64_t count() const { return count_; }
  [[nodiscard]] Revision at() const { return at_; }

 private:
  [[nodiscard]] KeyRange rest() const;            // of a range of more than one key
  [[nodiscard]] bool counts(const Found& found);  // counts the key; true if it is to be taken
  void move_past(std::string_view key);

  KeyRange::Shape shape_;
  std::string begin_;
  std::string end_;
  Revision at_;
  Revision min_mod_;
  Revision max_mod_;
  std::int64_t limit_;  // rows still wanted, plus one to detect `more`; negative = all
  bool is_newest_;      // at_ was the newest when the scan began
  bool is_descending_;
  bool is_counted_ = false;  // count_ is known without visiting
  bool is_started_ = false;
  std::int64_t count_ = 0;
};

// True if all rows are needed before the response can be filtered or sorted.
[[nodiscard]] bool needs_all_rows(const RangeOp& op);

}  // namespace quorate::mvcc
