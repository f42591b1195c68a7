#include "server/membership/undialable_leader.h"

#include <algorithm>
#include <utility>

namespace quorate::membership {
namespace {

// A healthy member may pause this long between two dials.
constexpr std::chrono::nanoseconds kDelayMin = std::chrono::seconds{1};
// A failed transfer blocks writes for an election timeout, so it is seldom repeated.
constexpr std::chrono::minutes kTransferRetryPause{1};

}  // namespace

UndialableLeader::UndialableLeader(MemberId self, std::chrono::nanoseconds election_timeout)
    : self_{self}, delay_{std::max(election_timeout, kDelayMin)} {}

bool UndialableLeader::must_move(const Facts& facts, Clock::Steady now) {
  track_replaced(facts);
  if (std::exchange(term_, facts.term) != facts.term) {
    due_.reset();
    retry_ = {};
  }
  if (!should_step_down(facts) && !should_take_over(facts)) {
    due_.reset();
    return false;
  }
  if (!due_) due_ = now + delay(facts);
  if (now < std::max(*due_, retry_)) return false;
  retry_ = now + kTransferRetryPause;
  asked_ = facts.leader;
  return true;
}

bool UndialableLeader::should_step_down(const Facts& facts) const {
  return facts.leader == self_ && std::ranges::none_of(facts.voters, &Link::has_incoming) &&
         std::ranges::any_of(facts.voters, &Link::has_outgoing);
}

bool UndialableLeader::should_take_over(const Facts& facts) const {
  const auto leader = std::ranges::find(facts.voters, facts.leader, &Link::id);
  if (!facts.can_lead || leader == facts.voters.end() || !leader->has_incoming) return false;
  // An old stream does not prove that this member can still be dialed. If all certificates have
  // expired, each member believes that it would be a better leader. So it tries that only once.
  if (leader->has_outgoing && (!leader->do_dials_fail || replaced_.contains(leader->id))) {
    return false;
  }
  const auto cannot_dial_me = [](const Link& voter) {
    return voter.has_outgoing && !voter.has_incoming;
  };
  const auto votes = 1 + std::ranges::count_if(facts.voters, &Link::has_incoming);
  return 2 * votes > 1 + std::ssize(facts.voters) &&
         std::ranges::none_of(facts.voters, cannot_dial_me);
}

// The leader acts first, and then the followers by their ids: two transfers at once would split the
// vote. A new leader extends all leases by two election timeouts, which covers most of this delay.
std::chrono::nanoseconds UndialableLeader::delay(const Facts& facts) const {
  if (facts.leader == self_) return delay_;
  const auto earlier = std::ranges::count_if(facts.voters, [&](const Link& voter) {
    return voter.id < self_ && voter.id != facts.leader;
  });
  return 2 * delay_ + earlier * delay_ / 2;
}

void UndialableLeader::track_replaced(const Facts& facts) {
  if (facts.leader != MemberId{} && asked_ != MemberId{} && facts.leader != asked_) {
    if (facts.leader == self_) replaced_.insert(asked_);
    asked_ = {};
  }
  for (const Link& voter : facts.voters) {
    if (!voter.do_dials_fail) replaced_.erase(voter.id);
  }
}

}  // namespace quorate::membership
