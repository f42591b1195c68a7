// Decides when the leadership must leave a member that others cannot dial.
//
// Raft works as long as one side of each link can dial the other. But a follower dials the leader
// to renew a lease, to look up its TTL, or to promote a learner. Two rules move the leadership.
// Each needs only one member's own connections, so the other members may be etcd:
//
// - A leader that no voter dials transfers the leadership to a voter that it dials.
// - A voter that cannot dial the leader asks for the leadership, if all voters that it dials also
//   dial it, and a quorum does.
//
// The leadership does not circle. After the first rule, a voter dials the new leader. After the
// second, all voters that hear the new leader dial it.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <vector>

#include "common/clock.h"
#include "common/id.h"

namespace quorate::membership {

// Thread: main.
class UndialableLeader {
 public:
  // This member's connections with another voter.
  struct Link {
    MemberId id;
    bool has_outgoing = false;   // this member has opened a stream
    bool has_incoming = false;   // the voter has opened a stream
    bool do_dials_fail = false;  // new connections to the voter fail, even if a stream is open
  };
  struct Facts {
    MemberId leader;
    Term term;
    bool can_lead = false;  // this member votes, has caught up, and would keep the leadership
    std::vector<Link> voters{};
  };

  UndialableLeader(MemberId self, std::chrono::nanoseconds election_timeout);

  // Call at each tick. True if this member must now transfer the leadership, or ask for it.
  [[nodiscard]] bool must_move(const Facts& facts, Clock::Steady now);

 private:
  [[nodiscard]] bool should_step_down(const Facts& facts) const;
  [[nodiscard]] bool should_take_over(const Facts& facts) const;
  [[nodiscard]] std::chrono::nanoseconds delay(const Facts& facts) const;
  void track_replaced(const Facts& facts);

  MemberId self_;
  std::chrono::nanoseconds delay_;
  Term term_;
  std::optional<Clock::Steady> due_;  // set while a rule applies
  Clock::Steady retry_{};             // the earliest next attempt in this term
  MemberId asked_;                    // for the leadership, until the next leader is known
  std::set<MemberId> replaced_;       // former leaders to which dials have failed ever since
};

}  // namespace quorate::membership
