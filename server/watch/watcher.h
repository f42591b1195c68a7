// One watch: its options and its cursor. A watch that waits buffers no events.
#pragma once

#include <cstdint>
#include <deque>

#include "server/watch/event.h"
#include "server/watch/interest.h"

namespace quorate::watch {

class WatchStream;

//            create, in the past             caught up
//   (new) ----------------------> behind ---------------> synced
//     |                            |  ^                     |  its stream is full
//     |  create, in the future     |  | writable again      |  (or a previous row is missing:
//     +------> synced       full   v  |                     |   then behind at once)
//                                 parked <------------------+
//   behind, compacted ----> ended: only its id is left, until it is cancelled
enum class WatcherState : std::uint8_t { synced, behind, parked, ended };

struct Watcher {
  static constexpr std::uint32_t kNone = 0xffffffff;

  WatchStream* stream = nullptr;
  Interest* interest = nullptr;  // null once ended
  Watcher* previous = nullptr;   // in the interest's list
  Watcher* next = nullptr;
  std::int64_t id = 0;
  // All events before this revision were sent. It is not advanced while the watcher is synced.
  Revision cursor;
  std::uint32_t place = kNone;       // its index among the parked, the waiting or a scan's members
  std::uint32_t last_match = kNone;  // see Matcher
  WatcherState state = WatcherState::synced;
  std::uint8_t scan = 0;  // while behind: the number of its scan; see CatchUp
  bool is_listed : 1 = false;
  bool is_late : 1 = false;      // behind because its client reads slowly
  bool had_kept_up : 1 = false;  // was synced before it fell behind
  bool skips_puts : 1 = false;
  bool skips_deletes : 1 = false;
  bool wants_previous : 1 = false;
  bool wants_fragments : 1 = false;
  bool wants_progress : 1 = false;
  bool was_told : 1 = false;  // got events since the last progress notification was due

  [[nodiscard]] bool wants(const Event& event) const {
    return event.row().is_tombstone() ? !skips_deletes : !skips_puts;
  }
  // As in etcd, a previous row that is compacted by now is left out, even if it is still in memory.
  [[nodiscard]] const SharedBytes& bytes_of(Event& event, Revision compacted) const {
    const bool shows_previous = wants_previous && event.revision() > compacted;
    return shows_previous ? event.bytes_with_previous() : event.bytes();
  }
};

// Add the watcher to, or remove it from, the list that events are matched against.
void list(Watcher& watcher);
void unlist(Watcher& watcher);

// Allocates watchers in blocks, to save a heap allocation for each. Thread: main.
class WatcherPool {
 public:
  [[nodiscard]] Watcher& take();
  void give_back(Watcher& watcher);
  [[nodiscard]] std::size_t in_use() const { return in_use_; }

 private:
  std::deque<Watcher> all_;
  Watcher* free_ = nullptr;  // a list through Watcher::next
  std::size_t in_use_ = 0;
};

}  // namespace quorate::watch
