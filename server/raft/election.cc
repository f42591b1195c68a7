// Ticks and elections (Raft §5.2, §5.4.1; pre-vote: thesis §9.6; quorum check: thesis §6.2).
#include "common/ensure.h"
#include "server/raft/conf_changer.h"
#include "server/raft/state.h"

namespace quorate::raft {
namespace {

// A normal election takes two writes to the disk and a round trip.
constexpr std::uint32_t kExpectingTicks = 3;

}  // namespace

void Node::State::tick() {
  if (expecting_ticks > 0) --expecting_ticks;
  if (role == Role::leader) return tick_leader();
  if (config.has_failover && tick_failover()) return;
  ++election_elapsed;
  if (is_promotable() && election_elapsed >= election_timeout) {
    election_elapsed = 0;
    stand_for_election(config.pre_vote ? Election::pre_vote : Election::vote);
  }
}

void Node::State::tick_leader() {
  ++heartbeat_elapsed;
  ++election_elapsed;
  if (election_elapsed >= config.election_ticks) {
    election_elapsed = 0;
    if (config.check_quorum) check_quorum();
    if (role != Role::leader) return;
    transferee = MemberId{};  // abort a leadership transfer that has timed out
    if (!tracker.is_voter(config.id)) return become_follower(term, MemberId{});
  }
  leave_joint_if_due();
  if (heartbeat_elapsed >= config.heartbeat_ticks) {
    heartbeat_elapsed = 0;
    for (Tracker::Peer& peer : tracker.peers()) peer.may_resend = true;
    broadcast_heartbeat();
  }
}

void Node::State::check_quorum() {
  if (!tracker.is_quorum_active()) return become_follower(term, MemberId{});
  for (Tracker::Peer& peer : tracker.peers()) {
    peer.progress.set_recently_active(peer.id == config.id);
  }
}

bool Node::State::is_promotable() const {
  return tracker.is_voter(config.id) && !is_snapshot_pending();
}

bool Node::State::has_unapplied_conf_change() const {
  const Index from = std::max(applied, log.start_index());
  for (Index index = from.next(); index <= commit; index = index.next()) {
    if (log.at(index).type != EntryType::normal) return true;
  }
  return false;
}

// A member that has not applied a committed conf change does not know the current voters.
bool Node::State::may_stand() const {
  return role != Role::leader && is_promotable() && !has_unapplied_conf_change();
}

void Node::State::stand_for_election(Election election) {
  if (!may_stand()) return;
  stood_in = election;
  if (election == Election::pre_vote) {
    become_pre_candidate();
  } else {
    become_candidate();
  }
  for (const MemberId voter : all_voters(tracker.conf())) {
    if (voter != config.id) request_vote(voter, election);
  }
  // A pre-vote needs no write, so it counts at once. A member's real vote for itself counts once it
  // is durable: see on_persisted().
  if (election == Election::pre_vote) tracker.record_vote(config.id, true);
  decide_election();
}

void Node::State::request_vote(MemberId voter, Election election) {
  const bool is_pre_vote =
      election == Election::pre_vote || election == Election::failover_pre_vote;
  Message request{.type = is_pre_vote ? MessageType::pre_vote : MessageType::vote,
                  .to = voter,
                  .term = is_pre_vote ? term.next() : term,
                  .log_term = log.last_term(),
                  .index = log.last_index()};
  if (election == Election::transfer) request.context = SharedBytes{kCampaignTransfer};
  if (election == Election::failover || election == Election::failover_pre_vote) {
    request.context = SharedBytes{kCampaignFailover};
  }
  send(std::move(request));
}

void Node::State::decide_election() {
  switch (tracker.vote_result()) {
    case VoteResult::pending:
      return;
    case VoteResult::lost:
      return become_follower(term, MemberId{});
    case VoteResult::won:
      if (role == Role::pre_candidate) return stand_for_election(Election::vote);
      become_leader();
      broadcast_append();
  }
}

void Node::State::reset(Term new_term) {
  if (new_term != term) {
    ENSURE(new_term > term);
    term = new_term;
    vote = MemberId{};
    failover = {};
    if (leader != MemberId{}) expecting_ticks = kExpectingTicks;
  }
  drop_reads();
  shares_log = false;
  early_response.reset();
  refused.reset();
  leader = MemberId{};
  election_elapsed = 0;
  heartbeat_elapsed = 0;
  election_timeout =
      config.election_ticks + static_cast<std::uint32_t>(rng.below(config.election_ticks));
  transferee = MemberId{};
  pending_conf_index = Index{};
  uncommitted_bytes = 0;
  tracker.reset(log.last_index());
}

void Node::State::become_follower(Term new_term, MemberId new_leader) {
  reset(new_term);
  role = Role::follower;
  leader = new_leader;
}

void Node::State::become_pre_candidate() {
  ENSURE(role != Role::leader);
  // The term stays, so that a member that cannot win does not disrupt the cluster (thesis §9.6).
  tracker.reset_votes();
  leader = MemberId{};
  role = Role::pre_candidate;
}

void Node::State::become_candidate() {
  ENSURE(role != Role::leader);
  reset(term.next());
  vote = config.id;
  role = Role::candidate;
}

void Node::State::become_leader() {
  ENSURE(role == Role::candidate);
  reset(term);
  role = Role::leader;
  leader = config.id;
  is_founding = false;
  failover = {};
  Progress& own = tracker.find(config.id)->progress;
  own.become_replicate();
  own.set_recently_active(true);
  own.acknowledged(writes.durable());
  // The unapplied entries may hold a conf change. Accept no other until all of them are applied.
  pending_conf_index = log.last_index();
  // Entries of older terms commit only together with an entry of this term (Raft §5.4.2), so append
  // an empty one.
  append_own(EntryType::normal, {});
}

}  // namespace quorate::raft
