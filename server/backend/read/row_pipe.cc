#include "server/backend/read/row_pipe.h"

#include <algorithm>
#include <array>
#include <future>
#include <string_view>
#include <utility>

#include "common/byte_order.h"

namespace quorate::backend {
namespace {

// A sorted batch has its rows all over the memory, so the consumer prefetches them.
constexpr std::size_t kRowsAhead = 8;

}  // namespace

void RowPipe::push(mvcc::RowPtr row) {
  filling_.rows.push_back(std::move(row));
  if (filling_.rows.size() == kRowsPerBatch) hand_over();
}

void RowPipe::close(std::exception_ptr failure) {
  if (!filling_.rows.empty()) hand_over();
  failure_ = std::move(failure);
  Batch end;
  (void)full_.push(end);
}

std::size_t RowPipe::shared_prefix() const {
  const std::string_view first = filling_.rows.front()->key();
  std::size_t shared = first.size();
  for (const mvcc::RowPtr& row : filling_.rows) {
    const std::string_view key = row->key().substr(0, shared);
    shared = static_cast<std::size_t>(std::mismatch(key.begin(), key.end(), first.begin()).first -
                                      key.begin());
  }
  return shared;
}

// The 16 bytes after the common prefix nearly always decide, so most comparisons touch no row.
void RowPipe::sort() {
  const std::size_t shared = shared_prefix();
  filling_.sorted.reserve(filling_.rows.size());
  for (const mvcc::RowPtr& row : filling_.rows) {
    std::array<char, 16> bytes{};
    row->key().copy(bytes.data(), bytes.size(), shared);
    filling_.sorted.push_back({get_big_endian<std::uint64_t>(bytes.data()),
                               get_big_endian<std::uint64_t>(&bytes[8]), row.get()});
  }
  std::sort(filling_.sorted.begin(), filling_.sorted.end(), [](const Item& a, const Item& b) {
    if (a.head != b.head) return a.head < b.head;
    if (a.next_head != b.next_head) return a.next_head < b.next_head;
    const int order = a.row->key().compare(b.row->key());
    return order != 0 ? order < 0 : a.row->number() < b.row->number();
  });
}

void RowPipe::hand_over() {
  sort();
  const Pushed pushed = full_.push(filling_);
  ENSURE(pushed == Pushed::taken);
  filling_ = {};
  filling_.rows.reserve(kRowsPerBatch);
}

RowPipe::Batch RowPipe::next() {
  std::promise<Batch> promise;
  std::future<Batch> next = promise.get_future();
  full_.take(
      [promise = std::move(promise)](Batch batch) mutable { promise.set_value(std::move(batch)); });
  return next.get();
}

void RowPipe::take_all(const std::function<void(const mvcc::Row&)>& take) {
  std::exception_ptr refusal;
  for (Batch batch = next(); !batch.rows.empty(); batch = next()) {
    if (refusal) continue;  // the producer uses this pipe until its last batch
    try {
      for (std::size_t i = 0; i < batch.sorted.size(); ++i) {
        const mvcc::Row* later =
            batch.sorted[std::min(i + kRowsAhead, batch.sorted.size() - 1)].row;
        __builtin_prefetch(later);
        __builtin_prefetch(later + 1);  // its key
        take(*batch.sorted[i].row);
      }
    } catch (...) {
      refusal = std::current_exception();
    }
  }
  full_.close();  // waits until the producer has left the queue
  if (refusal) std::rethrow_exception(refusal);
  if (failure_) std::rethrow_exception(failure_);
}

}  // namespace quorate::backend
