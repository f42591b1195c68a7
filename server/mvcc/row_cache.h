// The rows in memory: the newest rows of the history, and older (cold) rows that were read
// recently. Thread: main. Memory: at most `bytes_max`, plus the unflushed rows, which cannot be
// evicted. The caller must keep unflushed_bytes() within bounds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "server/mvcc/row.h"

namespace quorate::mvcc {

// Thread: main. Memory: at most `bytes_max`, plus rows not yet flushed, which cannot be
// dropped: whoever adds rows watches unflushed_bytes().
class RowCache {
 public:
  explicit RowCache(std::size_t bytes_max) : bytes_max_{bytes_max} {}

  void clear() { *this = RowCache{bytes_max_}; }
  // The next row of the history. Requires: number follows that of the last one added.
  void add_newest(RowPtr row);
  // The backend holds everything up to `number`.
  void flushed(RowNumber number);
  // Adds a row that was read from the backend. A row of a long list is kept only if it is read
  // again soon, so that one full scan does not evict the rows that are read often.
  enum class Read : std::uint8_t { alone, in_list };
  void add_cold(RowPtr row, Read read = Read::alone);

  // The number of the oldest of the consecutive newest rows; 0 if there are none.
  [[nodiscard]] RowNumber first() const { return newest_.empty() ? RowNumber{} : first_; }
  // Null when the row is only in the backend. Valid until the cache changes; keep a RowPtr to hold
  // it.
  [[nodiscard]] const RowPtr* find(RowNumber number) const;
  [[nodiscard]] std::size_t unflushed_bytes() const { return unflushed_bytes_; }
  [[nodiscard]] std::size_t bytes() const { return newest_bytes_ + cold_bytes_; }

 private:
  void trim_newest();
  void trim_cold();
  [[nodiscard]] bool was_listed(RowNumber number);  // also records this read

  std::size_t bytes_max_;
  std::deque<RowPtr> newest_;  // consecutive numbers
  RowNumber first_;            // number of newest_.front()
  RowNumber flushed_;
  std::size_t newest_bytes_ = 0;
  std::size_t unflushed_bytes_ = 0;
  boost::unordered_flat_map<RowNumber, RowPtr, std::hash<RowNumber>> cold_;
  std::deque<RowNumber> cold_order_;  // oldest first
  std::size_t cold_bytes_ = 0;
  std::vector<std::uint32_t> listed_;  // rows recently read in lists, by row number % size
};

}  // namespace quorate::mvcc
