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

// Ticks stop while the process is paused, so a deadline has a time as well as a tick.
struct Deadline {
  std::uint64_t tick = 0;
  Clock::Steady time;

  [[nodiscard]] bool has_come(const Deadline& now) const {
    return tick <= now.tick || time <= now.time;
  }
};

// Whether a proposal that one leader has lost may go to the next.
enum class Repeat : std::uint8_t {
  if_lost,  // once it is certain that the proposal can never be committed
  never,    // it rests on what was true in its term, and fails with etcd_error::kLeaderChanged() in
            // any other
  once,     // it is not sent again even within its term, because a late copy would do harm
  freely    // also if its fate is unknown, because applying it twice does no harm
};

struct OwnProposal {
  RequestId id;
  Deadline deadline;
  raft::Proposal proposal;
  Repeat repeat = Repeat::if_lost;
  Term term;  // in which it was made
  bool is_withdrawn = false;
};

// Thread: main.
class ProposalQueue {
 public:
  // Requires: ids and deadlines ascend.
  void add(OwnProposal proposal);
  // Gives proposals that were lost their old places in the order.
  void put_back(std::vector<OwnProposal> proposals);
  // Removes and returns the proposal that add() has just got.
  [[nodiscard]] OwnProposal take_last();
  // False if the proposal is not in the queue.
  bool remove(RequestId id);
  // Removes the proposals whose deadline has come, and returns their ids.
  [[nodiscard]] std::vector<RequestId> remove_expired(Deadline now);
  [[nodiscard]] std::vector<OwnProposal> take_all();

  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  void remove(OwnProposal& queued);

  std::vector<OwnProposal> queued_;
  std::size_t size_ = 0;  // without the withdrawn ones
};

}  // namespace quorate::replica
