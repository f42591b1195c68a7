// The last events, for clients that ask for what has happened since an index they know.
#pragma once

#include <cstddef>
#include <deque>

#include "server/v2/store/event.h"

namespace quorate::v2store {

// Thread: main. Indices in here have no gaps.
class History {
 public:
  static constexpr std::size_t kEventsMax = 1000;  // etcd's
  // Keys and values together; etcd has no such limit. Below 256 KiB an event it never matters.
  static constexpr std::size_t kBytesMax = std::size_t{256} << 20;

  // Requires: its index is next(). Older events go when there are too many; this one stays.
  void add(EventPtr event);
  // Nothing is known of what happened up to `last`.
  void reset(EventIndex last);

  // Requires: begin() <= index < next().
  [[nodiscard]] const EventPtr& at(EventIndex index) const { return slot(index).event; }

  [[nodiscard]] EventIndex begin() const { return EventIndex{next_.value() - slots_.size()}; }
  [[nodiscard]] EventIndex next() const { return next_; }  // behind the last
  [[nodiscard]] std::size_t size() const { return slots_.size(); }

 private:
  struct Slot {
    EventPtr event;
    std::size_t bytes;  // of the key and the values
  };
  [[nodiscard]] const Slot& slot(EventIndex index) const {
    return slots_[index.value() - begin().value()];
  }

  std::deque<Slot> slots_;
  EventIndex next_{1};
  std::size_t bytes_ = 0;
};

// Whether an event of the past answers a watch, as etcd has it. That is a little more than those
// are told who watch when it happens: hidden nodes are not left out, and the removal of the
// directory "/1/d" concerns every path that begins with these characters, "/1/dog" as well.
[[nodiscard]] bool responds_late(const Event& event, std::string_view path, bool is_recursive);

}  // namespace quorate::v2store
