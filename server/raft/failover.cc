#include "server/raft/failover.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "server/raft/configuration.h"
#include "server/raft/election.h"

namespace quorate::raft {
namespace {

constexpr std::uint32_t kRoundTicks = 3;
// A member that has yielded asks again if the other member has not asked for so long.
constexpr std::uint32_t kYieldTicks = 2;

bool contains(const std::vector<MemberId>& members, MemberId id) {
  return std::ranges::find(members, id) != members.end();
}

}  // namespace

void Failover::on_peer_gone(Core& core, MemberId peer) {
  if (peer == leader_) {
    if (!std::exchange(is_leader_gone_, true)) open_round(core);
  } else if (!contains(gone_, peer)) {
    gone_.push_back(peer);
  }
}

void Failover::on_silence(Core& core) {
  open_round(core);
  if (is_asking()) wait_ = Wait::since_last_tick;
}

void Failover::tick(Core& core) {
  if (!round_) return;
  if (wait_ != Wait::none && is_majority(core.conf, grants_.size()) && core.may_stand()) {
    wait_ = Wait::over;
  } else if (core.has_passed(*round_)) {
    round_.reset();
    yield_ = {};
  } else {
    ask(core);
    if (is_asking()) wait_ = Wait::since_last_tick;
  }
}

void Failover::open_round(Core& core) {
  stop_asking();  // the voters of an earlier round may have heard the leader since
  gone_.clear();
  round_ = core.after(kRoundTicks);
  ask(core);
}

void Failover::ask(Core& core) {
  if (!core.has_passed(yield_) || !core.may_stand()) return;
  if (!is_asking()) grants_.push_back(core.config.id);
  for (const MemberId voter : core.conf.voters) {
    if (!contains(grants_, voter))
      ask_for_vote(core, MessageType::pre_vote, Cause::failover, voter);
  }
}

void Failover::stop_asking() {
  grants_.clear();
  wait_ = Wait::none;
}

bool Failover::on_request(Core& core, const Message& request) {
  const bool is_rival = request.term == core.term.next() && core.may_stand();
  if (!is_rival) return true;
  const bool comes_first = std::tuple{core.log.last_term(), core.log.last_index(), request.from} >
                           std::tuple{request.log_term, request.index, core.config.id};
  if (!comes_first) {
    stop_asking();
    if (round_) yield_ = core.after(kYieldTicks);
    return true;
  }
  if (!round_) {
    open_round(core);
  } else if (is_asking()) {
    // The sender may have ignored our request, because it had not lost the leader yet.
    ask_for_vote(core, MessageType::pre_vote, Cause::failover, request.from);
  }
  return false;
}

// A slow voter may respond after the round.
void Failover::on_grant(const Core& core, MemberId voter) {
  if (is_asking() && is_voter(core.conf, voter) && !contains(grants_, voter)) {
    grants_.push_back(voter);
  }
}

bool Failover::is_won(const Core& core) const {
  if (!is_majority(core.conf, grants_.size())) return false;
  return wait_ == Wait::over || std::ranges::all_of(core.conf.voters, [this](MemberId id) {
           return id == leader_ || contains(grants_, id) || contains(gone_, id);
         });
}

}  // namespace quorate::raft
