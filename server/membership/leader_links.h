// Moves the leadership away from a member whose network keeps it from a leader's work.
//
// Raft works as long as one side of each link can dial the other. Two things need a certain
// direction. A follower dials the leader to renew a lease, to look up its TTL, or to promote a
// learner. The leader dials a member to send it a snapshot.
//
// One member's view does not tell whose fault a failed dial is. If m2 cannot dial the leader m1,
// then m1 may have a wrong peer URL, or m2 may have no DNS. So a voter that sees such a link asks
// the members that it can dial for their links, and better_leader() compares the voters.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/clock.h"
#include "common/id.h"

namespace quorate::membership {

// What a member knows of its own connections. Members send it to each other as JSON.
struct LinkReport {
  MemberId id;
  bool can_lead = false;  // the member votes, has caught up, and would keep the leadership
  std::set<MemberId> dials{};
  // An open stream outlasts a change of a URL or a certificate, so the other side knows better.
  std::set<MemberId> dialed_by{};
  // Only of a leader: the members that are up or new, but take no entries. They need a snapshot.
  std::set<MemberId> waiting{};

  [[nodiscard]] std::string to_json() const;
  [[nodiscard]] static std::optional<LinkReport> from_json(std::string_view text);
};

struct LinkView {
  MemberId leader;
  std::set<MemberId> voters{};
  std::set<MemberId> learners{};
  std::map<MemberId, LinkReport> reports{};  // etcd gives none
};

// The voter that should lead instead, or the zero id. The leader stays unless a voter cannot dial
// it, or it cannot dial a waiting member. Its successor has reported, dials each other member that
// the leader dials, and has fewer faults. So the leadership does not circle.
[[nodiscard]] MemberId better_leader(const LinkView& view);

// Says when to ask for reports, and when to move the leadership. Thread: main.
class LeaderLinks {
 public:
  struct Step {
    bool asks = false;     // ask the members that this one dials, and pass their reports to heard()
    MemberId successor{};  // unless zero, transfer the leadership to it, or ask the leader to
  };

  LeaderLinks(MemberId self, std::chrono::nanoseconds election_timeout);

  // Call at each tick. `view` has only this member's report. On the leader, `heir` is the voter to
  // which it would hand over for any other reason.
  [[nodiscard]] Step tick(LinkView view, Term term, MemberId heir, Clock::Steady now);
  void heard(LinkReport report) { reports_[report.id] = std::move(report); }

 private:
  [[nodiscard]] MemberId successor_in(const LinkView& view, MemberId heir) const;

  MemberId self_;
  std::chrono::nanoseconds round_time_;
  Term term_;
  std::optional<Clock::Steady> round_end_;  // set while this member asks
  std::map<MemberId, LinkReport> reports_;  // of the current round
  int rounds_with_successor_ = 0;           // in a row
  Clock::Steady retry_{};                   // the earliest next transfer in this term
};

}  // namespace quorate::membership
