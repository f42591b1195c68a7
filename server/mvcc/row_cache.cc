#include "server/mvcc/row_cache.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"

namespace quorate::mvcc {

void RowCache::add_newest(RowPtr row) {
  if (newest_.empty()) first_ = row->number();
  ENSURE(row->number().value() == first_.value() + static_cast<std::int64_t>(newest_.size()));
  newest_bytes_ += row->footprint();
  unflushed_bytes_ += row->footprint();
  newest_.push_back(std::move(row));
}

void RowCache::flushed(RowNumber number) {
  if (number <= flushed_) return;
  // After a start, the backend holds rows that were never in the cache. They lie before first_.
  if (!newest_.empty()) {
    for (RowNumber row = std::max(flushed_.next(), first_); row <= number; row = row.next()) {
      const auto at = static_cast<std::size_t>(row.value() - first_.value());
      ENSURE(at < newest_.size());
      unflushed_bytes_ -= newest_[at]->footprint();
    }
  }
  flushed_ = number;
  trim_newest();
}

void RowCache::trim_newest() {
  while (newest_bytes_ > bytes_max_ / 2 && !newest_.empty() && first_ <= flushed_) {
    newest_bytes_ -= newest_.front()->footprint();
    newest_.pop_front();
    first_ = first_.next();
  }
}

void RowCache::add_cold(RowPtr row, Read read) {
  const RowNumber number = row->number();
  if (read == Read::in_list && !was_listed(number)) return;
  const std::size_t bytes = row->footprint();
  if (bytes > bytes_max_ / 8) return;  // one value must not push out all others
  if (!cold_.emplace(number, std::move(row)).second) return;
  cold_order_.push_back(number);
  cold_bytes_ += bytes;
  trim_cold();
}

bool RowCache::was_listed(RowNumber number) {
  constexpr std::size_t kListedMax = 32 * 1024;  // about as many rows as fit
  listed_.resize(kListedMax);
  const auto value = static_cast<std::uint64_t>(number.value());
  const auto rest = static_cast<std::uint32_t>(value / kListedMax) + 1;  // 0: none
  return std::exchange(listed_[value % kListedMax], rest) == rest;
}

void RowCache::trim_cold() {
  while (cold_bytes_ > bytes_max_ / 2) {
    const auto found = cold_.find(cold_order_.front());
    cold_order_.pop_front();
    cold_bytes_ -= found->second->footprint();
    cold_.erase(found);
  }
}

const RowPtr* RowCache::find(RowNumber number) const {
  if (!newest_.empty() && number >= first_) {
    const auto at = static_cast<std::size_t>(number.value() - first_.value());
    return at < newest_.size() ? &newest_[at] : nullptr;
  }
  const auto found = cold_.find(number);
  return found == cold_.end() ? nullptr : &found->second;
}

}  // namespace quorate::mvcc
