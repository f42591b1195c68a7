#include "tests/unit/replica/hand_ports.h"

#include "common/ensure.h"

namespace quorate::replica::testing {
namespace {

template <class T>
T take_front(std::deque<T>& queue) {
  ENSURE(!queue.empty());
  T front = std::move(queue.front());
  queue.pop_front();
  return front;
}

}  // namespace

void HandLog::sync_one() {
  Write write = take_front(waiting);
  disk.write(write.batch);
  write.durable();
}

void HandBackend::write_one() {
  Write write = take_front(writes);
  if (write.dropped.empty()) {
    BackendContents::write(std::move(write.batch));
  } else {
    BackendContents::drop(write.dropped);
  }
  write.written({last_row(), applied, size, {}});
}

void HandBackend::scan(const HistoryPart& part, RowsRead done) {
  done(part_of(part));
}

void HandBackend::locate(Revision main, Callback<void(Result<RowNumber>)> done) {
  done(first_row_of(main));
}

void HandBackend::read_one() {
  Read read = take_front(reads);
  read.done(BackendContents::read(read.numbers));
}

void HandBackend::crash() {
  writes.clear();
  reads.clear();
}

void HandTasks::run_one() {
  take_front(waiting)();
}

}  // namespace quorate::replica::testing
