// Proposals that other members have forwarded and that Raft would drop right now, mostly because
// the leadership is being transferred. A transfer may fail, and this member then takes them.
//
// The deadlines of those clients are not known here. So a proposal is held only briefly.
#pragma once

#include <deque>
#include <vector>

#include "common/clock.h"
#include "server/raft/types.h"

namespace quorate::replica {

// Thread: main.
class HeldProposals {
 public:
  explicit HeldProposals(std::size_t bytes_max) : bytes_max_{bytes_max} {}

  // Drops the message if `bytes_max` are held already. Requires: deadlines ascend.
  void add(raft::Message message, Clock::Steady deadline);
  void drop_expired(Clock::Steady now);
  [[nodiscard]] std::vector<raft::Message> take_all();
  [[nodiscard]] bool is_empty() const { return held_.empty(); }

 private:
  struct Held {
    raft::Message message;
    Clock::Steady deadline;
    std::size_t bytes;
  };

  std::size_t bytes_max_;
  std::deque<Held> held_;
  std::size_t bytes_ = 0;
};

}  // namespace quorate::replica
