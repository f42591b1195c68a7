#include "server/mvcc/current_rows.h"

#include <utility>

#include "common/ensure.h"

namespace quorate::mvcc {
namespace {

constexpr std::size_t kBlocksPerRelease = 200;  // about a millisecond
constexpr std::size_t kRowsAhead = 16;          // how far ahead to prefetch
constexpr std::size_t kLineBytes = 64;          // of the processor's cache

void prefetch(const Row* row) {
  const auto* bytes = reinterpret_cast<const char*>(row);
  for (std::size_t line = 0; line < 4; ++line) __builtin_prefetch(bytes + line * kLineBytes);
}

}  // namespace

// Includes the row's slot in its block, and the allocator's rounding.
std::size_t CurrentRows::cost_of(const Row& row) {
  return row.footprint() + row.footprint() / 16 + 2 * sizeof(RowPtr);
}

const RowPtr* CurrentRows::place_of(RowNumber number) const {
  const auto block = blocks_.find(number.value() / kBlockRows);
  if (block == blocks_.end()) return nullptr;
  return &block->second->rows[static_cast<std::size_t>(number.value() % kBlockRows)];
}

const RowPtr* CurrentRows::find(RowNumber number) const {
  const RowPtr* place = is_off() ? nullptr : place_of(number);
  return place == nullptr || !*place ? nullptr : place;
}

// Rows do not lie in key order in memory. Prefetch several at a time, or the processor would stall
// on each one.
std::optional<std::vector<RowPtr>> CurrentRows::find(std::span<const RowNumber> numbers,
                                                     std::size_t bytes_max) const {
  if (is_off()) return std::nullopt;
  std::vector<const RowPtr*> places;
  places.reserve(numbers.size());
  for (const RowNumber number : numbers) {
    places.push_back(place_of(number));
    if (places.back() == nullptr) return std::nullopt;
    __builtin_prefetch(places.back());
  }
  std::vector<RowPtr> rows;
  rows.reserve(numbers.size());
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (i + kRowsAhead < places.size()) prefetch(places[i + kRowsAhead]->get());
    if (!*places[i]) return std::nullopt;
    bytes += (*places[i])->footprint();
    if (bytes > bytes_max) return std::nullopt;
    rows.push_back(*places[i]);
  }
  return rows;
}

void CurrentRows::begin() {
  ENSURE(is_off());
  ENSURE(has_released());
  state_ = State::filling;
}

void CurrentRows::want(RowNumber number) {
  if (is_off()) return;
  const RowPtr* place = place_of(number);
  if (place == nullptr || !*place) wanted_.add(number);
}

void CurrentRows::fill(const RowPtr& row) {
  if (wanted_.remove(row->number())) add(row);
}

void CurrentRows::complete() {
  if (state_ == State::filling) state_ = State::whole;
  wanted_ = {};
}

void CurrentRows::clear() {
  state_ = State::off;
  wanted_ = {};
}

void CurrentRows::release_some() {
  if (!is_off()) return;
  for (std::size_t i = 0; i < kBlocksPerRelease && !blocks_.empty(); ++i) {
    blocks_.erase(blocks_.begin());
  }
  if (blocks_.empty()) {
    blocks_ = decltype(blocks_){};
    bytes_ = 0;
  }
}

void CurrentRows::add(const RowPtr& row) {
  if (is_off()) return;
  auto& block = blocks_[row->number().value() / kBlockRows];
  if (block == nullptr) block = std::make_unique<Block>();
  RowPtr& place = block->rows[static_cast<std::size_t>(row->number().value() % kBlockRows)];
  if (place) return;
  place = row;
  ++block->count;
  bytes_ += cost_of(*row);
  if (bytes_ > bytes_max_) clear();
}

void CurrentRows::remove(RowNumber number) {
  if (is_off() || wanted_.remove(number)) return;
  const auto block = blocks_.find(number.value() / kBlockRows);
  if (block == blocks_.end()) return;
  RowPtr& place = block->second->rows[static_cast<std::size_t>(number.value() % kBlockRows)];
  if (!place) return;
  bytes_ -= cost_of(*place);
  place = {};
  if (--block->second->count == 0) blocks_.erase(block);
}

}  // namespace quorate::mvcc
