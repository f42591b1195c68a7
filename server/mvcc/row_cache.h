// The rows that are in memory: the newest of the history, and cold ones that were read lately.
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
  // The table's file holds everything up to `number`.
  void flushed(RowNumber number);
  // A row that was read from the file. One of a long list is kept if it comes again soon: reading
  // everything once must not push out what is read again and again.
  enum class Read : std::uint8_t { alone, in_list };
  void add_cold(RowPtr row, Read read = Read::alone);

  // The oldest row of the history's end that is here without gaps; 0 when there is none.
  [[nodiscard]] RowNumber first() const { return newest_.empty() ? RowNumber{} : first_; }
  // Null when the row is only in the file. Valid until the cache changes; keep a RowPtr to hold it.
  [[nodiscard]] const RowPtr* find(RowNumber number) const;
  [[nodiscard]] std::size_t unflushed_bytes() const { return unflushed_bytes_; }
  [[nodiscard]] std::size_t bytes() const { return newest_bytes_ + cold_bytes_; }

 private:
  void trim_newest();
  void trim_cold();
  [[nodiscard]] bool was_listed(RowNumber number);  // and notes that it is now

  std::size_t bytes_max_;
  std::deque<RowPtr> newest_;  // consecutive numbers
  RowNumber first_;            // number of newest_.front()
  RowNumber flushed_;
  std::size_t newest_bytes_ = 0;
  std::size_t unflushed_bytes_ = 0;
  boost::unordered_flat_map<RowNumber, RowPtr, std::hash<RowNumber>> cold_;
  std::deque<RowNumber> cold_order_;  // oldest first
  std::size_t cold_bytes_ = 0;
  std::vector<std::uint32_t> listed_;  // the last ones read in lists, by the end of their number
};

}  // namespace quorate::mvcc
