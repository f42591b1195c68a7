// The leader promotes the learners that were added with the mark Member::auto_promote.
//
// It watches each of them in rounds of one election timeout. A learner passes a round if
//
// - it has published its name,
// - Raft has heard from it, and its log holds all that was committed when the round began, and
// - it responds to a probe: it serves, and has applied all that was committed a round earlier.
//
// After three passed rounds in a row, the leader promotes it with the checks of `member promote`,
// unless that would weaken the quorum (membership::promotion_weakens_quorum), or the learner's
// quota is too small for the data (common/small_quota.h).
// The count lives only in the leader's memory, so a new leader begins at zero.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "server/replica/base/peer_port.h"
#include "server/replica/core/core.h"

namespace quorate::replica {

class MemberChanges;

// Thread: main.
class AutoPromotion {
 public:
  // The arguments must outlive this object.
  AutoPromotion(const Core& core, PeerPort& peers, MemberChanges& changes)
      : core_{core}, peers_{peers}, changes_{changes} {}

  void tick();

 private:
  struct Candidate {
    std::uint64_t round_began = 0;  // the tick; it also names the round
    Index goal;                     // the commit index at that tick
    bool was_heard = false;         // by Raft, in this round
    bool has_responded = false;     // to this round's probe, and well
    bool lacks_quota = false;       // by its last response to a probe
    unsigned rounds_passed = 0;
    std::string refusal{};  // the last one that was logged
  };

  void watch(const raft::Node::PeerProgress& learner);
  void begin_round(MemberId id, Candidate& candidate);
  void promote_one();
  void refused(MemberId id, const Error& error);
  void warn_if_forgotten();

  Core core_;
  PeerPort& peers_;
  MemberChanges& changes_;
  Term term_;  // in which the candidates were watched
  std::map<MemberId, Candidate> candidates_;
  std::uint64_t ticks_as_learner_ = 0;  // of this member, while it serves and has a leader
};

}  // namespace quorate::replica
