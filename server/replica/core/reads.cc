#include "server/replica/core/reads.h"

#include <algorithm>
#include <utility>

#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"

namespace quorate::replica {

Reads::Reads(const Core& core, const Ports& ports)
    : core_{core},
      store_{core.state.store()},
      backend_{ports.backend},
      tasks_{ports.tasks},
      index_queue_{core.config.read_retry_ticks, core.config.request_timeout_ticks},
      rows_{store_, ports.backend} {}

void Reads::confirm(ReadWaiter waiter) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return waiter(etcd_error::kStopped());
  index_queue_.add(std::move(waiter));
}

void Reads::tick() {
  index_queue_.tick(etcd_error::kTimedOut());
}

void Reads::end_turn() {
  if (index_queue_.is_idle() || core_.consensus.node().leader() == MemberId{}) return;
  if (auto question = index_queue_.next_question(core_.ids.next(), core_.clock.now())) {
    core_.consensus.step(raft::ReadAsked{std::move(*question)});
  }
}

std::shared_ptr<RangeRead> Reads::make_range_read(RangeQuery query, RangeConsumer& consumer) {
  core_.thread.check();
  ++core_.state.counters().ranges;
  return std::make_shared<RangeRead>(context(), std::move(query), consumer);
}

std::shared_ptr<HistoryRead> Reads::make_history_read(RowNumber after, HistoryConsumer& consumer) {
  core_.thread.check();
  return std::make_shared<HistoryRead>(context(), after, consumer);
}

void Reads::fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done) {
  core_.thread.check();
  rows_.fetch(rows, {},
              [pin = pins_.take(), done = std::move(done)](
                  Result<std::vector<mvcc::RowPtr>> fetched) mutable { done(std::move(fetched)); });
}

void Reads::between_writes(Callback<void()> read) {
  core_.thread.check();
  if (!store_.is_writing()) return read();
  after_write_.push_back(std::move(read));
}

void Reads::write_ended() {
  if (after_write_.empty()) return;
  for (auto& read : std::exchange(after_write_, {})) read();
}

ReadContext Reads::context() {
  const std::size_t effort = std::max<std::size_t>(core_.config.slice_effort / 4, 1);
  return {store_, pins_, backend_, tasks_, gate_, rows_, effort};
}

}  // namespace quorate::replica
