// Notes the second in which each new entry has reached this member's log. That is the time of the
// entry's revision. The time of applying would be wrong after a restart, or on a member that lags.
//
// An entry that may be old has only the time that it carries, if any (base/entry_time.h):
//
//   it was in the WAL at the start         the member replays it
//   it is committed, or of an earlier term the member catches up
//   it comes after the leader's silence    it may have waited in a socket, while this process was
//                                          frozen or the network was cut
#pragma once

#include <deque>
#include <optional>
#include <span>

#include "common/clock.h"
#include "server/mvcc/times/time_span.h"
#include "server/raft/types.h"

namespace quorate::replica {

// Thread: main.
class Arrivals {
 public:
  // The clock must outlive this object.
  explicit Arrivals(const Clock& clock) : clock_{clock} {}

  // Call before Raft gets the message.
  void heard(const raft::Message& message);
  // The entries have entered the log, and replace any from their first index on. `now` is Raft's
  // state with them.
  void appended(std::span<const raft::Entry> entries, const raft::HardState& now);
  // Forgets the earlier entries.
  [[nodiscard]] std::optional<mvcc::Second> take(Index entry);

 private:
  struct Run {
    Index first;
    Index last;
    mvcc::Second second;
  };

  void cut_from(Index first);

  const Clock& clock_;
  std::deque<Run> runs_;  // ascending
  Term heard_term_;       // of the last message from a leader
  Clock::Steady heard_at_;
  Clock::Steady suspect_until_;
};

}  // namespace quorate::replica
