#include "server/replica/storage/compaction.h"

#include <utility>

namespace quorate::replica {
namespace {
// A slice takes about 100 us of the main thread.
constexpr std::size_t kWorkPerSlice = 1000;
}  // namespace

Compaction::Compaction(mvcc::Store& store, CompactionHashes& hashes, IndexPort* index,
                       ReadPins& pins, TaskPort& tasks, AwaitWatchers await_watchers, Drop drop,
                       Finished finished, const Clock& clock, Counters& counters)
    : store_{store},
      hashes_{hashes},
      index_{index},
      pins_{pins},
      tasks_{tasks},
      await_watchers_{std::move(await_watchers)},
      drop_{std::move(drop)},
      finished_{std::move(finished)},
      clock_{clock},
      counters_{counters} {
  pins_.on_cleared([this] {
    if (is_waiting_) tasks_.later([this] { wait_or_walk(); });
  });
}

void Compaction::start(Revision at, Revision before) {
  add({at, before});
}

void Compaction::resume(Revision at) {
  add({at, std::nullopt});
}

void Compaction::add(const Task& task) {
  next_ = task;
  if (!is_running()) begin_next();
}

void Compaction::begin_next() {
  current_ = std::exchange(next_, std::nullopt);
  if (current_) await_watchers_(current_->at, [this] { begin(); });
}

void Compaction::begin() {
  begun_ = clock_.now();
  epoch_ = pins_.begin_epoch();
  from_.clear();
  const auto wait = [this] {
    is_waiting_ = true;
    tasks_.later([this] { wait_or_walk(); });
  };
  const auto save_index = [this, wait] {
    index_ == nullptr ? wait() : index_->before_compaction(current_->at, wait);
  };
  if (!current_->before) return save_index();
  hashes_.add(current_->at, *current_->before, save_index);
}

void Compaction::wait_or_walk() {
  if (!is_waiting_ || !pins_.is_clear_before(epoch_)) return;
  is_waiting_ = false;
  walk();
}

void Compaction::walk() {
  const Clock::Steady slice_begun = clock_.now();
  auto rest = store_.compact_slice(from_, current_->at, kWorkPerSlice, dropped_);
  const Clock::Steady walked = clock_.now();
  counters_.index_compaction_slices.add(walked - slice_begun);
  if (rest) {
    from_ = std::move(*rest);
    tasks_.later([this] { walk(); });
    return;
  }
  mvcc::RowSet rows;
  rows.add(dropped_);
  drop_(std::move(rows), [this, walked] {
    dropped_ = {};
    counters_.backend_compactions.add(clock_.now() - walked);
    counters_.compactions.add(clock_.now() - begun_);
    finished_(current_->at);
    begin_next();
  });
}

}  // namespace quorate::replica
