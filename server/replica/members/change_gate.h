// The leader's queue of conf changes. It appends one change at a time, and checks each against the
// members to which it will be applied.
//
// The member that a client has asked checks too, but it may not know of an earlier change. Example:
// a, b, c and d vote, and d is dead. Two clients remove b and c through different members. Each
// removal alone leaves two of three voters, but both together leave one of two.
//
// The check cannot wait until the entry is applied: who responds is not in the Raft log, so the
// members would decide differently.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "server/replica/core/core.h"

namespace quorate::replica {

class VoterCheck;

// Thread: main.
class ChangeGate {
 public:
  // The arguments must outlive this object.
  ChangeGate(const Core& core, VoterCheck& check, MemberRequests& requests)
      : core_{core}, check_{check}, requests_{requests} {}

  // `change` is a serialized raftpb.ConfChange. It is appended in this term, or never.
  // Requires: this member is the leader.
  void add(SharedBytes change, const ChangeOrigin& origin);
  // Call after the turn's proposals have left.
  void end_turn();

 private:
  struct Waiting {
    SharedBytes change;
    RequestId id;  // the proposer's
    ChangeOrigin origin;
    Term term;
    Clock::Steady deadline;
    RequestId check{};  // 0 until the check begins
    std::optional<Status> result{};
  };

  [[nodiscard]] bool is_abandoned(const Waiting& waiting) const;
  [[nodiscard]] bool has_applied_all_changes() const;
  void begin_check(Waiting& first);
  [[nodiscard]] bool append(const SharedBytes& change);
  void refuse(const Waiting& waiting, const Error& error);

  Core core_;
  VoterCheck& check_;
  MemberRequests& requests_;
  std::deque<Waiting> waiting_;
  // Where the last change was appended.
  Term appended_term_;
  Index appended_index_;
};

}  // namespace quorate::replica
