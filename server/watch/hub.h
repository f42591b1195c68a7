// The watch hub turns the store's changes into responses for the watching clients.
//
//   on_applied(rows) --> synced watchers whose ranges match --> outbox --flush()--> StreamPort
//          |                          | stream full               ^
//          v                          v                           |
//   ring of events -------------> CatchUp ------------------------'
//
// An event is encoded once, however many watch it. A watcher that cannot take an event at once
// keeps only its cursor. It gets the missed events later, from the ring or from the history.
// All watchers take that way for a revision whose events are too many for one turn.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/clock.h"
#include "common/rng.h"
#include "common/thread_checker.h"
#include "server/mvcc/row.h"
#include "server/watch/config.h"
#include "server/watch/ports.h"
#include "server/watch/watch_stream.h"

namespace quorate::watch {

struct Stats {
  std::size_t streams = 0;
  std::size_t watchers = 0;
  std::size_t slow_watchers = 0;  // behind or parked
  std::uint64_t events_sent = 0;
  std::size_t pending_events = 0;  // wait for their clients to read
  std::size_t ring_bytes = 0;
  std::size_t watch_bytes = 0;
};

// Thread: main. The hub must outlive its streams. `history` and `clock` must outlive the hub.
class Hub {
 public:
  // The store is at `newest`.
  Hub(const Config& config, History& history, const Clock& clock, Rng rng, Revision newest);
  ~Hub();

  // `port` must outlive the stream.
  [[nodiscard]] std::unique_ptr<WatchStream> open(StreamPort& port);

  // Without streams, on_applied() may be skipped. Call on_restored() before the first one opens.
  [[nodiscard]] bool has_streams() const;

  // Takes the rows of one transaction, in order. Requires: no revision is skipped, and the history
  // already includes this transaction.
  void on_applied(std::span<const mvcc::RowPtr> rows);
  // The same without a copy of the rows. Requires: there are more than Config::revision_rows_max.
  void on_applied_many(std::vector<mvcc::RowPtr> rows);
  // The store has jumped to `newest`, as after a snapshot. Watchers read the gap from the history.
  void on_restored(Revision newest);
  // True while a compaction at `at` should keep its rows: a watcher that had kept up still needs
  // them, and its client is not the cause. Visits every stream.
  [[nodiscard]] bool needs_history(Revision at) const;
  // Sends the progress notifications that are due. None is due before next_deadline().
  void on_time();
  [[nodiscard]] std::optional<Clock::Steady> next_deadline() const;

  // Call at the end of every turn that used the hub, a stream or a callback of the history. It
  // advances the catch-up scans and sends the queued responses. True if more work can be done
  // without waiting: then call it again in a later turn.
  bool flush();

  [[nodiscard]] Stats stats() const;  // visits every stream
  [[nodiscard]] std::uint64_t events_sent() const;
  void dump(std::ostream& out) const;

 private:
  void deliver(std::span<const EventPtr> events, Revision revision);

  ThreadChecker thread_checker_;
  std::unique_ptr<Context> context_;
};

}  // namespace quorate::watch
