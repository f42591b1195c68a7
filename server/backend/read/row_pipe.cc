#include "server/backend/read/row_pipe.h"

#include <algorithm>
#include <array>
#include <future>
#include <string_view>
#include <utility>

#include "common/byte_order.h"

namespace quorate::backend {
namespace {

// The first eight bytes as a number. If two such numbers differ, they compare as their texts do.
std::uint64_t head_of(std::string_view text) {
  std::array<char, sizeof(std::uint64_t)> head{};
  text.copy(head.data(), head.size());
  return get_big_endian<std::uint64_t>(head.data());
}

}  // namespace

void RowPipe::push(mvcc::RowPtr row) {
  filling_.push_back({0, std::move(row)});
  if (filling_.size() == kRowsPerBatch) hand_over();
}

void RowPipe::close(std::exception_ptr failure) {
  if (!filling_.empty()) hand_over();
  failure_ = std::move(failure);
  Batch end;
  (void)full_.push(end);
}

std::size_t RowPipe::shared_prefix() const {
  const std::string_view first = filling_.front().row->key();
  std::size_t shared = first.size();
  for (const Item& item : filling_) {
    const std::string_view key = item.row->key().substr(0, shared);
    shared = static_cast<std::size_t>(std::mismatch(key.begin(), key.end(), first.begin()).first -
                                      key.begin());
  }
  return shared;
}

// The eight bytes after the common prefix nearly always decide, so most comparisons touch no row.
void RowPipe::sort() {
  const std::size_t shared = shared_prefix();
  for (Item& item : filling_) item.head = head_of(item.row->key().substr(shared));
  std::sort(filling_.begin(), filling_.end(), [](const Item& a, const Item& b) {
    if (a.head != b.head) return a.head < b.head;
    const int order = a.row->key().compare(b.row->key());
    return order != 0 ? order < 0 : a.row->number() < b.row->number();
  });
}

void RowPipe::hand_over() {
  sort();
  const Pushed pushed = full_.push(filling_);
  ENSURE(pushed == Pushed::taken);
  filling_.clear();
  filling_.reserve(kRowsPerBatch);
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
  for (Batch batch = next(); !batch.empty(); batch = next()) {
    if (refusal) continue;  // the producer uses this pipe until its last batch
    try {
      for (const Item& item : batch) take(*item.row);
    } catch (...) {
      refusal = std::current_exception();
    }
  }
  full_.close();  // waits until the producer has left the queue
  if (refusal) std::rethrow_exception(refusal);
  if (failure_) std::rethrow_exception(failure_);
}

}  // namespace quorate::backend
