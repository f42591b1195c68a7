// This member's proposals that Raft has not got yet: the next batch, or all that wait for a leader.
//
// A proposal leaves the queue unsent when its caller stops waiting. Otherwise a put that timed out
// during a partition would overwrite, after the partition, what its client has written since.
#pragma once

#include <cstdint>
#include <vector>

#include "common/clock.h"
#include "server/raft/node.h"

namespace quorate::replica {

// Thread: main.
class ProposalQueue {
 public:
  // Ticks stop while the process is paused, so a deadline has a time as well as a tick.
  struct Deadline {
    std::uint64_t tick = 0;
    Clock::Steady time;
  };
  // Requires: ids and deadlines ascend.
  void add(RequestId id, raft::Proposal proposal, Deadline deadline);
  // False if the proposal is not in the queue.
  bool remove(RequestId id);
  // Removes the proposals whose deadline has come, and returns their ids.
  [[nodiscard]] std::vector<RequestId> remove_expired(Deadline now);

  struct Batch {
    std::vector<raft::Proposal> proposals;
    std::vector<RequestId> ids;
  };
  [[nodiscard]] Batch take_all();

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct Queued {
    RequestId id;
    Deadline deadline;
    raft::Proposal proposal;
    bool is_removed = false;
  };

  void remove(Queued& queued);

  std::vector<Queued> queued_;
  std::size_t size_ = 0;  // without the removed ones
  std::size_t bytes_ = 0;
};

}  // namespace quorate::replica
