// The role of a member that takes its log from a leader, or waits for one (Raft §5.3, §7).
//
//                  PeerGone, or an election timeout of silence
//   hears a leader -------------------------------------------> has lost it: a Failover
//        ^   |                                                     |     |
//        |   | the random timeout               the random timeout |     | its round is won
//        |   +--------------> forgets the leader, <----------------+     v
//        |                    and polls for pre-votes -------------> Candidate
//        +-- a message from a leader, in any state      a majority
//
// A follower also loses its leader when it applies that leader's removal.
//
//   here           in the thesis
//   to poll        the Pre-Vote phase (§9.6); such a follower reports Role::pre_candidate
//   a mandate      a majority of pre-votes, with which a server becomes a candidate (§9.6)
//   to be loyal    to have heard from a leader within the minimum election timeout (§4.2.3)
#pragma once

#include <cstdint>
#include <optional>

#include "server/raft/core.h"
#include "server/raft/election.h"
#include "server/raft/failover.h"

namespace quorate::raft {

class Follower {
 public:
  explicit Follower(Core& core);

  // Returns true once the random election timeout has passed.
  [[nodiscard]] bool tick(Core& core);
  void postpone_timeout() { timeout_ = timeout_.next(); }  // by one tick
  // An append, a heartbeat or a snapshot of the current term.
  void on_leader_message(Core& core, const Message& message);
  void on_read_index_response(Core& core, const Message& response);
  void on_peer_gone(Core& core, MemberId peer);
  void on_member_removed(Core& core, const ConfApplied& removal);

  // True if this member still counts on its leader, and so ignores such a candidate.
  [[nodiscard]] bool is_loyal(const Core& core, Cause cause) const;
  void on_failover_request(Core& core, const Message& request);
  // Gives a leader, or the candidate that got this member's vote, a whole timeout.
  void wait_anew(const Core& core);

  void begin_poll(Core& core);
  void end_poll() { poll_.reset(); }
  void on_pre_vote_response(const Core& core, const Message& response);
  // Set if enough pre-votes have come to stand for election.
  [[nodiscard]] std::optional<Cause> mandate(const Core& core) const;

  [[nodiscard]] MemberId leader() const { return leader_; }  // nobody while unknown
  [[nodiscard]] bool has_lost_leader() const { return failover_.has_value(); }
  // True if this member has just promised its vote in a failover. To stand would split the vote.
  [[nodiscard]] bool has_yielded(const Core& core) const {
    return failover_ && failover_->has_yielded(core);
  }
  [[nodiscard]] bool is_polling() const { return poll_.has_value(); }

 private:
  friend class Fingerprint;

  // The append that this member refused last, since the last heartbeat.
  struct Refused {
    Index previous;
    Index leader_commit;
  };

  void on_append(Core& core, const Message& append);
  void on_heartbeat(Core& core, const Message& heartbeat);
  void on_snapshot(Core& core, SnapshotMeta snapshot);
  void refuse(Core& core, const Message& append);
  void accept(Core& core, Index index);
  void acknowledge(Core& core, Index index) const;
  Failover& lose_leader();

  MemberId leader_;
  std::uint32_t timeout_ticks_;
  Deadline timeout_;  // the random election timeout
  Deadline silence_;  // the shortest one; only a leader that is gone is given up earlier
  bool has_noticed_silence_ = false;  // in the first tick since then in which it may campaign
  MemberId removed_leader_;
  std::optional<Failover> failover_;
  std::optional<Ballot> poll_;
  std::optional<Refused> refused_;
  ReadGate read_gate_;
};

}  // namespace quorate::raft
