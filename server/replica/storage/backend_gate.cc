#include "server/replica/storage/backend_gate.h"

#include <algorithm>
#include <utility>

#include "common/ensure.h"
#include "server/replica/base/errors.h"

namespace quorate::replica {
namespace {

constexpr std::size_t kCopiedBytesPerTurn = std::size_t{16} << 20;
// Finding a row takes about as long as copying this many bytes.
constexpr std::size_t kBytesPerLookup = 1024;

std::size_t cost_of_copies(std::span<const mvcc::RowPtr> rows) {
  std::size_t bytes = 0;
  for (const mvcc::RowPtr& row : rows) bytes += row ? kBytesPerLookup + row->footprint() : 0;
  return bytes;
}

}  // namespace

void BackendGate::close(Callback<void()> idle) {
  ENSURE(!is_closed_);
  is_closed_ = true;
  if (reads_ == 0) return idle();
  idle_ = std::move(idle);
}

void BackendGate::open() {
  ENSURE(is_closed_);
  ENSURE(reads_ == 0);
  is_closed_ = false;
}

void BackendGate::write(BackendBatch batch, Callback<void(const BackendWritten&)> written) {
  ENSURE(!is_closed_);
  backend_.write(std::move(batch), std::move(written));
}

void BackendGate::drop(mvcc::RowSet rows, Callback<void(const BackendWritten&)> done) {
  ENSURE(!is_closed_);
  backend_.drop(std::move(rows), std::move(done));
}

template <class Done, class Start>
void BackendGate::pass(Done done, Start start) {
  if (is_closed_) {
    return tasks_.later([done = std::move(done)]() mutable { done(state_replaced()); });
  }
  ++reads_;
  start([this, done = std::move(done)](auto result) mutable {
    done(std::move(result));
    if (--reads_ == 0 && idle_) std::exchange(idle_, nullptr)();
  });
}

void BackendGate::read(std::vector<RowNumber> rows, RowsRead done) {
  pass(std::move(done), [&](RowsRead ended) { backend_.read(std::move(rows), std::move(ended)); });
}

void BackendGate::read_and_use(std::vector<RowNumber> rows, UseRows use,
                               Callback<void(Status)> done) {
  pass(std::move(done), [&](Callback<void(Status)> ended) {
    backend_.read_and_use(std::move(rows), std::move(use), std::move(ended));
  });
}

void BackendGate::read_resident(std::span<const RowNumber> numbers, std::span<mvcc::RowPtr> rows,
                                std::size_t bytes_max) {
  if (is_closed_ || copied_bytes_ >= kCopiedBytesPerTurn) return;
  const std::size_t before = cost_of_copies(rows);
  backend_.read_resident(numbers, rows, bytes_max);
  copied_bytes_ += std::max(cost_of_copies(rows), before) - before;
}

void BackendGate::scan(const HistoryPart& part, RowsRead done) {
  pass(std::move(done), [&](RowsRead ended) { backend_.scan(part, std::move(ended)); });
}

void BackendGate::locate(Revision main, Callback<void(Result<RowNumber>)> done) {
  pass(std::move(done),
       [&](Callback<void(Result<RowNumber>)> ended) { backend_.locate(main, std::move(ended)); });
}

void BackendGate::sum_rows(Revision at, mvcc::RowSet without, RowsSummed done) {
  pass(std::move(done),
       [&](RowsSummed ended) { backend_.sum_rows(at, std::move(without), std::move(ended)); });
}

void BackendGate::verify(Verified done) {
  pass(std::move(done), [&](Verified ended) { backend_.verify(std::move(ended)); });
}

}  // namespace quorate::replica
