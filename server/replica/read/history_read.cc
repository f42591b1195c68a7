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

void HistoryRead::schedule() {
  context_.tasks.later([self = shared_from_this()] { self->next(); });
}

void HistoryRead::next() {
  if (consumer_ == nullptr) return;
  if (pin_.is_void()) return fail(state_replaced());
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
  const auto wants = rows.empty() ? HistoryConsumer::Wants::more : consumer_->on_rows(rows);
  if (wants == HistoryConsumer::Wants::more) return schedule();
  pin_ = {};
  consumer_ = nullptr;
}

}  // namespace quorate::replica
