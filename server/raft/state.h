// A node is a Core (core.h) and a role. A role owns the state that only it needs, so a change of
// role constructs a new value, and nothing has to be reset.
//
//               enough pre-votes, a timeout                the votes of a majority
//               without them, or the leader's order
//   Follower ---------------------------------> Candidate -----------------------> Leader
//   follower.h                                  election.h                         leader.h
//    ^ ^ ^                                          |                                 |
//    | | +-- a leader is heard; the ballot is lost -+                                 |
//    | +---- no majority responds; the transfer after its own removal has failed -----+
//    +------ a newer term, in any role
//
// A step has two halves. handle() follows a newer term or a timeout, and passes the event to the
// role. finish() counts the votes, lets a leader send, and hands out the core's work.
#pragma once

#include <variant>
#include <vector>

#include "server/raft/core.h"
#include "server/raft/election.h"
#include "server/raft/follower.h"
#include "server/raft/leader.h"

namespace quorate::raft {

struct Node::State {
  State(const Config& config, Rng rng, Restored restored);

  void handle(const Event& event);
  [[nodiscard]] bool propose(std::vector<Proposal> proposals);
  [[nodiscard]] Actions finish();

  // Null unless the node has this role.
  template <class Kind>
  [[nodiscard]] Kind* as() {
    return std::get_if<Kind>(&role);
  }
  template <class Kind>
  [[nodiscard]] const Kind* as() const {
    return std::get_if<Kind>(&role);
  }
  [[nodiscard]] SoftState soft_state() const;

  Core core;
  std::variant<Follower, Candidate, Leader> role;
  SoftState told;  // as of the last Actions::soft_state

 private:
  void on(const Tick& event);
  void on(const Received& event);
  void on(const Proposed& event);
  void on(const ReadAsked& event);
  void on(const Persisted& event);
  void on(const Applied& event);
  void on(const ConfApplied& event);
  void on(const Compacted& event);
  void on(const Fetched& event);
  void on(const Campaign&);
  void on(const TransferAsked& event);
  void on(const Unreachable& event);
  void on(const PeerGone& event);
  void on(const SnapshotReported& event);

  void on_forwarded(const Message& message);
  void on_leader_message(const Message& message);
  void on_vote_request(const Message& request);
  void on_vote_response(const Message& response);
  void learn_commit(const Message& refusal);

  // Follows a newer term. Returns false for an older one (Raft §5.1).
  [[nodiscard]] bool reach(Term term);
  void begin_term(Term term);
  void stand(Cause cause);
  Follower& become_follower();
  [[nodiscard]] MemberId followed() const;  // nobody unless this is a follower with a leader
  [[nodiscard]] Replication* replication_to(MemberId follower);
};

}  // namespace quorate::raft
