// A set of row numbers as a bitmap. A compaction may delete millions of rows, and allocating a list
// of their numbers would stall the event loop.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "common/id.h"

namespace quorate::mvcc {

class RowSet {
 public:
  RowSet() = default;
  RowSet(RowSet&& other) noexcept { swap(other); }
  RowSet& operator=(RowSet&& other) noexcept {
    RowSet{std::move(other)}.swap(*this);
    return *this;
  }

  // Requires: row is positive.
  void add(RowNumber row);
  void add(const RowSet& rows);
  bool remove(RowNumber row);  // false: the row was not in the set
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool is_empty() const { return size_ == 0; }
  // Removes the `n` smallest, or all if there are fewer, and returns them in ascending order.
  std::vector<RowNumber> take_first(std::size_t n);

 private:
  static constexpr std::uint64_t kWords = 64;
  static constexpr std::uint64_t kWordBits = 64;
  using Block = std::array<std::uint64_t, kWords>;

  void swap(RowSet& other) noexcept;

  std::map<std::uint64_t, Block> blocks_;  // by row / (kWords * kWordBits)
  std::size_t size_ = 0;
  [[nodiscard]] static std::uint64_t& word_of(Block& block, std::uint64_t number) {
    return block[number / kWordBits % kWords];
  }

  Block* recent_ = nullptr;  // the block that add() used last: neighbours often come together
  std::uint64_t recent_number_ = 0;
};

}  // namespace quorate::mvcc
