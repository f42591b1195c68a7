#include "server/replica/storage/backend_gate.h"

#include <utility>

#include "common/ensure.h"
#include "server/replica/errors.h"

namespace quorate::replica {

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

void BackendGate::scan(const HistoryPart& part, RowsRead done) {
  pass(std::move(done), [&](RowsRead ended) { backend_.scan(part, std::move(ended)); });
}

void BackendGate::locate(Revision main, Callback<void(Result<RowNumber>)> done) {
  pass(std::move(done),
       [&](Callback<void(Result<RowNumber>)> ended) { backend_.locate(main, std::move(ended)); });
}

}  // namespace quorate::replica
