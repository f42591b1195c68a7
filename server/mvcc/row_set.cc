#include "server/mvcc/row_set.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace quorate::mvcc {

void RowSet::add(RowNumber row) {
  const auto number = static_cast<std::uint64_t>(row.value());
  const std::uint64_t block = number / (kWords * kWordBits);
  if (recent_ == nullptr || recent_number_ != block) {
    recent_ = &blocks_[block];
    recent_number_ = block;
  }
  std::uint64_t& word = word_of(*recent_, number);
  const std::uint64_t bit = std::uint64_t{1} << (number % kWordBits);
  size_ += (word & bit) == 0 ? 1 : 0;
  word |= bit;
}

void RowSet::add(const RowSet& rows) {
  for (const auto& [number, added] : rows.blocks_) {
    Block& block = blocks_[number];
    for (std::uint64_t i = 0; i < kWords; ++i) {
      size_ += static_cast<std::size_t>(std::popcount(added[i] & ~block[i]));
      block[i] |= added[i];
    }
  }
}

bool RowSet::remove(RowNumber row) {
  const auto number = static_cast<std::uint64_t>(row.value());
  const auto block = blocks_.find(number / (kWords * kWordBits));
  if (block == blocks_.end()) return false;
  std::uint64_t& word = word_of(block->second, number);
  const std::uint64_t bit = std::uint64_t{1} << (number % kWordBits);
  if ((word & bit) == 0) return false;
  word &= ~bit;
  --size_;
  return true;
}

std::vector<RowNumber> RowSet::take_first(std::size_t n) {
  std::vector<RowNumber> out;
  out.reserve(std::min(n, size_));
  recent_ = nullptr;
  for (auto block = blocks_.begin(); block != blocks_.end(); block = blocks_.erase(block)) {
    for (std::uint64_t i = 0; i < kWords; ++i) {
      for (std::uint64_t& word = block->second[i]; word != 0; word &= word - 1) {
        if (out.size() == n) return out;
        const auto bit = static_cast<std::uint64_t>(std::countr_zero(word));
        const std::uint64_t number = (block->first * kWords + i) * kWordBits + bit;
        out.push_back(RowNumber{static_cast<std::int64_t>(number)});
        --size_;
      }
    }
  }
  return out;
}

void RowSet::swap(RowSet& other) noexcept {
  std::swap(blocks_, other.blocks_);  // its elements stay where they are
  std::swap(size_, other.size_);
  std::swap(recent_, other.recent_);
  std::swap(recent_number_, other.recent_number_);
}

}  // namespace quorate::mvcc
