// Checks Raft's guarantees (Raft figure 3) after every step: at most one leader a term, matching
// logs, leaders that have every committed entry, and one history for all state machines. Also
// checks that votes and acknowledgements are durable before they are sent.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <unordered_map>
#include <vector>

#include "server/raft/invariants.h"
#include "tests/sim/member.h"

namespace quorate::sim {

class RaftChecker {
 public:
  // Finds a member by id, also one that is down; null = there is none.
  using Find = std::function<const Member*(MemberId)>;

  explicit RaftChecker(Find find) : find_{std::move(find)} {}

  void started(const Member& member);
  void stepped(const Member& member, const raft::Actions& actions);
  // The same checks one by one, for callers that do not see the actions: a member's writes, its
  // messages, and its state after one or more steps.
  void writes(const Member& member, const raft::Persist& persist);
  void sends(const Member& member, const raft::Message& message);
  void stepped(const Member& member);
  void applied(const Member& member, const raft::Entry& entry, std::uint64_t state_hash);
  void loaded_state(const Member& member, Index index, std::uint64_t state_hash);

  // One entry of the history that all state machines share.
  struct Slot {
    Term term;
    std::uint64_t data_hash = 0;
    std::uint64_t state_hash = 0;
  };
  [[nodiscard]] const std::vector<Slot>& history() const { return history_; }  // [0] is index 1
  [[nodiscard]] Index committed() const { return Index{committed_.size()}; }
  [[nodiscard]] Term committed_term(Index index) const {
    return committed_[index.value() - 1].term;
  }
  // True if the member would still know its configuration after a power cut.
  [[nodiscard]] bool keeps_conf(const Member& member) const {
    return member.durable_hard_state().commit >= watched_.at(member.id()).conf_at;
  }
  [[nodiscard]] std::uint64_t leaders() const { return leaders_.size(); }

 private:
  // An entry seen in some log. Entries with the same index and term must be equal (§5.3).
  struct Known {
    std::uint64_t data_hash = 0;
    Term previous_term;
  };
  struct Committed {
    Term term;
    Term known_in;  // the term of the leader that committed it
  };
  struct Watched {
    raft::Invariants invariants;
    Index commit;
    raft::Role role = raft::Role::follower;
    raft::ConfState conf;
    Index conf_at;  // the commit index when `conf` took effect
  };

  static void note_conf(Watched& watched, const raft::Node& node);
  void check_leader(const raft::Node& node);
  void check_commit(const raft::Node& node, Index before, const raft::ConfState& conf_before);
  void check_replicas(const raft::Node& node, const raft::ConfState& conf_before);
  [[nodiscard]] bool is_on_quorum(const raft::ConfState& conf, Index index, Term term) const;

  Find find_;
  std::map<MemberId, Watched> watched_;
  std::map<Term, MemberId> leaders_;
  std::map<std::pair<MemberId, Term>, MemberId> votes_;
  std::unordered_map<std::uint64_t, Known> known_;  // by index and term
  std::vector<Committed> committed_;                // [0] is index 1
  std::vector<Slot> history_;
};

}  // namespace quorate::sim
