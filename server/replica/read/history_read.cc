#include "server/replica/read/history_read.h"

#include <algorithm>
#include <utility>

#include "server/replica/base/errors.h"

namespace quorate::replica {
namespace {

// A slice takes about 100 us of the main thread, and bounded memory however large the values are.
constexpr std::size_t kRowsPerSlice = 500;
constexpr std::size_t kBytesPerSlice = std::size_t{1} << 20;

}  // namespace

HistoryRead::HistoryRead(const ReadContext& context, RowNumber after, HistoryConsumer& consumer)
    : context_{context}, consumer_{&consumer}, at_{after}, last_{context.store.last_row()} {}

void HistoryRead::start() {
  pin_ = context_.pins.take();
  schedule();
}

void HistoryRead::start(mvcc::HistoryHash& hash) {
  hash_ = &hash;
  start();
}

void HistoryRead::schedule() {
  context_.tasks.later([self = shared_from_this()] { self->next(); });
}

void HistoryRead::next() {
  if (consumer_ == nullptr) return;
  if (pin_.is_void()) return fail(state_replaced());
  if (hash_ != nullptr) {
    if (!hash_->prepare()) return schedule();
    if (const auto rows = take_for_hash(); !rows.empty()) return deliver(rows);
  }
  if (at_ >= last_) {
    pin_ = {};
    return std::exchange(consumer_, nullptr)->on_end();
  }
  const RowNumber in_memory = context_.store.cache().first();
  if (in_memory == RowNumber{}) return read_from_file(last_);
  if (at_.next() < in_memory) {
    return read_from_file(std::min(last_, RowNumber{in_memory.value() - 1}));
  }
  deliver(take_from_memory());
}

std::vector<mvcc::RowPtr> HistoryRead::take_from_memory() {
  std::vector<mvcc::RowPtr> rows;
  std::size_t bytes = 0;
  while (at_ < last_ && rows.size() < kRowsPerSlice && bytes < kBytesPerSlice) {
    at_ = at_.next();
    rows.push_back(*context_.store.cache().find(at_));
    bytes += rows.back()->footprint();
  }
  return rows;
}

// Skips the rows that do not count. Returns none if the next row's number is unknown, or if only a
// scan can read that row. A scan also decides what becomes of a missing or corrupt row.
std::vector<mvcc::RowPtr> HistoryRead::take_for_hash() {
  const std::span<const RowNumber> kept = hash_->kept_after(at_);
  std::vector<RowNumber> numbers(kept.begin(), kept.end());
  if (!kept.empty()) {
    at_ = kept.front().prev();
  } else if (is_past_compaction_) {
    for (RowNumber row = at_; row < last_ && numbers.size() < kRowsPerSlice; row = row.next()) {
      numbers.push_back(row.next());
    }
  } else {
    skip_compacted_in_memory();
  }
  std::vector<mvcc::RowPtr> rows = find_resident(numbers);
  if (!rows.empty()) at_ = rows.back()->number();
  return rows;
}

// Returns the first of these rows, as far as the cache or the map has them, and a slice holds them.
std::vector<mvcc::RowPtr> HistoryRead::find_resident(std::span<const RowNumber> numbers) const {
  if (numbers.empty()) return {};
  std::vector<mvcc::RowPtr> rows(numbers.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (const mvcc::RowPtr* row = context_.store.cache().find(numbers[i])) rows[i] = *row;
  }
  // If the first row is only on the disk, looking for the others would cost a system call each.
  if (!rows.front()) {
    context_.backend.read_resident(numbers.first(1), {rows.data(), 1}, 2 * kBytesPerSlice);
    if (!rows.front()) return {};
  }
  std::size_t bytes = rows.front()->footprint();
  if (bytes < kBytesPerSlice) {
    context_.backend.read_resident(numbers, rows, kBytesPerSlice - bytes);
  }
  std::size_t count = 1;
  while (count < rows.size() && rows[count] && bytes < kBytesPerSlice) {
    bytes += rows[count++]->footprint();
  }
  rows.resize(count);
  return rows;
}

// The cache keeps rows that a compaction has dropped. Revisions ascend with the row numbers.
void HistoryRead::skip_compacted_in_memory() {
  const mvcc::RowCache& cache = context_.store.cache();
  if (cache.first() == RowNumber{}) return;
  for (std::int64_t low = cache.first().value(), high = last_.value(); low <= high;) {
    const RowNumber middle{low + (high - low) / 2};
    if ((*cache.find(middle))->mod_revision() > hash_->compacted()) {
      high = middle.value() - 1;
    } else {
      at_ = std::max(at_, middle);
      low = middle.value() + 1;
    }
  }
}

// Rows up to `last` are no longer in memory, so the backend has them unless they were dropped.
void HistoryRead::read_from_file(RowNumber last) {
  context_.backend.scan({at_, last, kRowsPerSlice, kBytesPerSlice},
                        [self = shared_from_this(), last](Result<std::vector<mvcc::RowPtr>> rows) {
                          if (self->consumer_ == nullptr) return;
                          if (!rows) return self->fail(rows.error());
                          self->at_ = rows->empty() ? last : rows->back()->number();
                          self->deliver(*rows);
                        });
}

void HistoryRead::fail(const Error& error) {
  pin_ = {};
  std::exchange(consumer_, nullptr)->on_failed(error);
}

void HistoryRead::deliver(std::span<const mvcc::RowPtr> rows) {
  if (hash_ != nullptr && !rows.empty()) {
    is_past_compaction_ = rows.back()->mod_revision() > hash_->compacted();
  }
  const auto wants = rows.empty() ? HistoryConsumer::Wants::more : consumer_->on_rows(rows);
  if (wants == HistoryConsumer::Wants::more) return schedule();
  pin_ = {};
  consumer_ = nullptr;
}

}  // namespace quorate::replica
