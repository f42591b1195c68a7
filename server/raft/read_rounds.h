// The reads that wait until a majority has confirmed that this member still leads (thesis §6.4).
//
// The leader numbers its rounds of heartbeats, and a follower returns the number. A read waits for
// the first round that begins after it, and a later round confirms all earlier ones.
#pragma once

#include <cstddef>
#include <deque>

#include "server/raft/core.h"

namespace quorate::raft {

// The most reads that a leader queues, its own and its followers'. Further ones are dropped.
inline constexpr std::size_t kReadsWaitingMax = 65'536;

using Round = Id<struct RoundTag>;  // from 1 in each term

class ReadRounds {
 public:
  // `floor` is the first entry of the leader's term. Earlier leaders may have committed any entry
  // before it, so no read gets a lower index, and none is served before that entry is committed.
  explicit ReadRounds(Index floor) : floor_{floor} {}

  void add(Core& core, MemberId client, const SharedBytes& context);
  // Begins a round if a read waits for one. Returns true if it did.
  [[nodiscard]] bool begin_round();
  // Serves the reads that waited for this round, or for an earlier one.
  void serve(Core& core, Round confirmed);
  // Tells the caller that its own reads get no index.
  void drop_all(Core& core) const;

  [[nodiscard]] bool is_empty() const { return reads_.empty(); }
  [[nodiscard]] Round newest() const { return newest_; }
  // The context of a heartbeat: empty unless a read waits.
  [[nodiscard]] SharedBytes context() const;
  // The round that a heartbeat's response confirms. 0 for a context that was never sent.
  [[nodiscard]] Round round_in(const SharedBytes& context) const;

 private:
  friend class Fingerprint;

  struct Read {
    MemberId client;  // the member that has asked
    SharedBytes context;
    Index index;
    Round round;
  };

  Index floor_;
  Round newest_;
  std::deque<Read> reads_;  // the oldest first
};

}  // namespace quorate::raft
