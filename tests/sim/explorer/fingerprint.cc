#include "tests/sim/explorer/fingerprint.h"

#include <algorithm>
#include <memory>

#include "server/raft/state.h"
#include "tests/sim/explorer/hash.h"

namespace quorate::sim::explorer {

raft::Node copy_of(const raft::Node& node) {
  static raft::Node hollow{{.id = MemberId{1}}, Rng{0}, {}};
  raft::Node copy{std::move(hollow)};
  copy.state_ = std::make_unique<raft::Node::State>(*node.state_);
  copy.state_->rng = rng_of(node.id(), node.term());
  return copy;
}

std::uint64_t fingerprint_of(const raft::Node& node) {
  const raft::Node::State& s = *node.state_;
  Hash h;
  h.add(s.term, s.vote, s.commit, s.log.start_index(), s.log.stored_start(), s.log.entries(),
        s.role, s.leader, std::min(s.election_elapsed, s.election_timeout), s.heartbeat_elapsed,
        s.election_timeout, s.expecting_ticks, s.tracker.conf(), s.tracker.votes_.size());
  for (const raft::Vote& vote : s.tracker.votes_) h.add(vote.member, vote.is_granted);
  for (const auto& peer : s.tracker.peers()) {
    if (s.role != raft::Role::leader) break;
    const raft::Progress& p = peer.progress;
    h.add(peer.may_resend, p.state_, p.match_, p.next_, p.sent_commit_, p.pending_snapshot_,
          p.is_flow_paused_, p.is_recently_active_, p.is_fetching_, p.inflight_count());
    for (const auto& sent : p.inflights_.messages_) h.add(sent.last_index);
  }
  const auto& f = s.failover;
  h.add(f.is_leader_gone, f.silent_ticks, f.round_ticks, f.yield_ticks, f.has_waited, f.gone);
  for (const raft::Vote& vote : f.grants) h.add(vote.member);
  h.add(s.compared_term == s.term, s.shares_log, s.early_response, s.questions.size());
  for (const auto& question : s.questions) h.add(question.context, question.commit);
  h.add(s.transferee, s.pending_conf_index, s.reads.taken_, s.reads.size(), s.early_reads.size());
  for (const auto& read : s.reads.reads_) h.add(read.from, read.context, read.index);
  for (const auto& read : s.early_reads) h.add(read.from, read.context);
  for (const raft::Ack& ack : s.reads.acks_) h.add(ack.member, ack.position);
  h.add(s.writes.durable(), s.saved_hard_state, s.applying, s.applied, s.conf_awaited);
  for (const auto& write : s.writes.writes_) h.add(write.last);
  for (const auto& held : s.held) {
    h.add(held.after.value() - s.writes.completed().value(), held.message);
  }
  h.add(s.is_founding, s.is_founding && s.first_term == s.term);
  if (s.refused) h.add(s.refused->previous, s.refused->leader_commit);
  return h.value();
}

}  // namespace quorate::sim::explorer
