// The newest events of the history, bounded by their bytes. They let a watcher that fell behind
// catch up without reading the backend.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "common/id.h"
#include "server/watch/event.h"

namespace quorate::watch {

// The size of one catch-up slice. A slice has whole revisions, and at least one.
struct SliceLimit {
  std::size_t rows_max = 1000;
  std::size_t bytes_max = 1 << 20;
};

// Thread: main. Memory: at most `bytes_max` after trim(), as counted when the events are added. An
// event grows by its wire form if a slow watcher has it encoded later.
class EventRing {
 public:
  // The history so far ends with revision `newest`.
  EventRing(std::size_t bytes_max, Revision newest)
      : bytes_max_{bytes_max}, oldest_{newest.next()} {}

  // The next event of the history.
  void add(EventPtr event);
  // Drops the oldest revisions, each as a whole, until the rest fits.
  void trim();
  // Empties the ring, because the history has advanced to `newest` without it.
  void restart(Revision newest);

  // Every event from this revision on is here.
  [[nodiscard]] Revision oldest() const { return oldest_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  // Appends the events from revision `from` on, up to the limit. Returns the revision to go on
  // with, or `end` if no events are left.
  // Requires: oldest() <= from < end, and the ring's last event is before `end`.
  [[nodiscard]] Revision copy(Revision from, Revision end, const SliceLimit& limit,
                              std::vector<EventPtr>& out) const;

 private:
  struct Entry {
    EventPtr event;
    std::size_t bytes;  // as counted when the event was added
  };
  void drop_first();

  std::size_t bytes_max_;
  Revision oldest_;
  std::deque<Entry> entries_;
  std::size_t bytes_ = 0;
};

}  // namespace quorate::watch
