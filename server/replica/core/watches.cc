#include "server/replica/core/watches.h"

#include <chrono>
#include <utility>

#include <boost/container/small_vector.hpp>

#include "common/ensure.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/reads.h"

namespace quorate::replica {
namespace {

// Writes that outpace the catch-up of watchers must not hold off a compaction for ever.
constexpr std::chrono::minutes kCompactionDelayMax{1};

// Making, matching and encoding an event takes as long as a change. Its turn may take ten slices.
std::size_t revision_rows_max(const Config& config) {
  return 10 * config.slice_effort / mvcc::Effort::kChange;
}

watch::Config watch_config(const Config& config) {
  watch::Config out;
  out.cluster = config.cluster;
  out.member = config.id;
  out.ring_bytes_max = config.event_bytes_max;
  out.fragment_bytes = config.request_bytes_max + (std::size_t{512} << 10);
  out.progress_interval = config.watch_progress_interval;
  out.revision_rows_max = revision_rows_max(config);
  return out;
}

}  // namespace

Watches::Watches(const Core& core, Reads& reads, TaskPort& tasks, Rng rng)
    : core_{core},
      tasks_{tasks},
      history_{reads.context(), [this] { return core_.consensus.node().term(); }},
      hub_{watch_config(core.config), history_, core.clock, rng, core.state.store().revision()} {}

std::unique_ptr<watch::WatchStream> Watches::open(watch::StreamPort& port) {
  core_.thread.check();
  // The hub gets no rows while there are no streams, so update its revision first.
  if (!hub_.has_streams()) restored();
  return hub_.open(port);
}

void Watches::applied(std::size_t first_row) {
  const auto& rows = core_.state.batch().rows;
  if (first_row == rows.size() || !hub_.has_streams()) return;
  const auto collect = [&](auto& shown) {
    shown.reserve(rows.size() - first_row);
    for (std::size_t i = first_row; i < rows.size(); ++i) {
      const mvcc::RowPtr* const row = core_.state.store().cache().find(rows[i]->number());
      ENSURE(row != nullptr);  // the cache keeps a row until the backend has it
      shown.push_back(*row);
    }
  };
  if (rows.size() - first_row > revision_rows_max(core_.config)) {
    std::vector<mvcc::RowPtr> many;
    collect(many);
    return hub_.on_applied_many(std::move(many));
  }
  boost::container::small_vector<mvcc::RowPtr, 4> shown;
  collect(shown);
  hub_.on_applied(shown);
}

void Watches::restored() {
  history_.set_dropped(core_.state.store().compacted());
  hub_.on_restored(core_.state.store().revision());
}

void Watches::before_compaction(Revision at, Callback<void()> begin) {
  ENSURE(!compaction_);
  compaction_ = {at, core_.clock.now() + kCompactionDelayMax, std::move(begin)};
  check_compaction();
}

void Watches::check_compaction() {
  if (!compaction_) return;
  if (core_.clock.now() < compaction_->deadline && hub_.needs_history(compaction_->at)) return;
  release_compaction();
}

void Watches::release_compaction() {
  auto waiting = std::exchange(compaction_, std::nullopt);
  if (!waiting) return;
  history_.set_dropped(waiting->at);
  waiting->begin();
}

void Watches::end_turn() {
  const bool has_more = hub_.has_streams() ? timed_flush() : hub_.flush();
  if (has_more) tasks_.later([] {});  // starts another turn, which calls this again
  check_compaction();
}

// Sends the due progress notifications and the queued responses, and times that for the metrics.
bool Watches::timed_flush() {
  Counters& counters = core_.state.counters();
  Clock::Steady begun = core_.clock.now();
  if (const auto due = hub_.next_deadline(); due && *due <= begun) {
    hub_.on_time();
    const Clock::Steady now = core_.clock.now();
    counters.watch_progress.add(now - begun);
    begun = now;
  }
  const bool has_more = hub_.flush();
  const std::uint64_t events = hub_.events_sent() - events_timed_;
  if (events == 0) return has_more;
  events_timed_ += events;
  const auto took = core_.clock.now() - begun;
  counters.watch_sends.add(took);
  counters.watch_sends_per_event.add(took / static_cast<std::int64_t>(events));
  return has_more;
}

}  // namespace quorate::replica
