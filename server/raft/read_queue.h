// Reads that wait until a quorum has confirmed that this leader still leads (thesis §6.4).
//
// Reads are numbered. A heartbeat carries the number of the newest one; a follower that responds to
// it confirms this read and all before it. So one round serves every read that is waiting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "server/raft/quorum.h"
#include "server/raft/types.h"

namespace quorate::raft {

class ReadQueue {
 public:
  struct Read {
    MemberId from;  // the member that requested the read
    SharedBytes context;
    Index index;  // the commit index when the request arrived
  };

  [[nodiscard]] std::size_t size() const { return reads_.size(); }
  void add(Read read) { reads_.push_back(std::move(read)); }
  // The context for the next heartbeat. Empty if no read waits.
  [[nodiscard]] SharedBytes heartbeat_context() const;
  // Records a confirmation by a follower or by the leader itself. A context that was never sent has
  // no effect.
  void confirmed_by(MemberId member, const SharedBytes& heartbeat_context);
  // The reads that a quorum has confirmed, in the order they came.
  [[nodiscard]] std::vector<Read> take_confirmed(const Quorum& quorum);
  [[nodiscard]] std::vector<Read> take_all();

 private:
  [[nodiscard]] std::uint64_t newest() const { return taken_ + reads_.size(); }

  std::deque<Read> reads_;   // reads_[i] has the number taken_ + i + 1
  std::uint64_t taken_ = 0;  // how many left the queue before
  std::vector<Ack> acks_;
};

}  // namespace quorate::raft
