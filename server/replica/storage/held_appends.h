// Appends from the leader that wait until this member's disk has caught up.
//
// To Raft, they are messages that the network delays or loses. They are not acknowledged, so the
// leader stops sending when its window is full. Dropping them instead would make the leader send
// the whole window again for each few entries that this member takes.
#pragma once

#include <cstddef>
#include <deque>

#include "server/raft/types.h"

namespace quorate::replica {

// Thread: main.
class HeldAppends {
 public:
  explicit HeldAppends(std::size_t bytes_max) : bytes_max_{bytes_max} {}

  // An append that repeats held entries, or has another term, replaces all held appends. One that
  // leaves a gap is dropped, and so is one beyond the limit: etcd sends more.
  void add(raft::Message append);
  // Both require: !is_empty().
  [[nodiscard]] const raft::Message& front() const { return held_.front(); }
  [[nodiscard]] raft::Message take();
  void clear();
  [[nodiscard]] bool is_empty() const { return held_.empty(); }

 private:
  std::size_t bytes_max_;
  std::deque<raft::Message> held_;
  std::size_t bytes_ = 0;
};

}  // namespace quorate::replica
