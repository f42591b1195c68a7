// The window of append messages that were sent to a follower and not yet acknowledged.
#pragma once

#include <cstddef>
#include <deque>

#include "common/id.h"

namespace quorate::raft {

class Inflights {
 public:
  explicit Inflights(std::size_t messages_max) : messages_max_{messages_max} {}

  [[nodiscard]] bool is_full() const { return last_indexes_.size() >= messages_max_; }
  [[nodiscard]] std::size_t count() const { return last_indexes_.size(); }

  // Records a message whose last entry has this index. Requires: the window is not full, and the
  // index is above all earlier ones.
  void add(Index last_index);
  // Frees the messages that the follower has acknowledged, up to this index.
  void free_to(Index index);
  void clear() { last_indexes_.clear(); }

 private:
  std::size_t messages_max_;
  std::deque<Index> last_indexes_;  // ascending
};

}  // namespace quorate::raft
