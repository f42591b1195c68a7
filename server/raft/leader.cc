#include "server/raft/leader.h"

#include <algorithm>
#include <utility>

#include "server/raft/configuration.h"

namespace quorate::raft {

Leader::Leader(Core& core, Cause cause)
    : cause_{cause},
      first_index_{core.log.last_index().next()},
      last_change_{core.log.last_index()},  // any entry of an earlier term may be one
      next_heartbeat_{core.after(core.config.heartbeat_ticks)},
      next_quorum_check_{core.after(core.config.election_ticks)},
      reads_{first_index_} {
  // The entries of earlier terms commit only together with one of this term.
  core.log.append({.term = core.term, .index = first_index_});
  core.shared_log.end_founding();
  match_configuration(core);
  for (Peer& peer : peers_) peer.is_active = false;
}

Leader::Peer* Leader::find(MemberId id) {
  for (Peer& peer : peers_) {
    if (peer.replication.follower() == id) return &peer;
  }
  return nullptr;
}

// Clusters are small, so counting for each value is quicker than sorting the values.
template <class Value, class OfPeer>
Value Leader::agreed(const Core& core, Value floor, Value own, OfPeer of_peer) const {
  const auto raise_to = [&](Value value) {
    if (value <= floor) return;
    std::size_t voters = is_voter_ && own >= value;
    for (const Peer& peer : peers_) voters += peer.is_voter && of_peer(peer) >= value;
    if (is_majority(core.conf, voters)) floor = value;
  };
  raise_to(own);
  for (const Peer& peer : peers_) raise_to(of_peer(peer));
  return floor;
}

// ---- Facts

bool Leader::tick(const Core& core) {
  has_news_ = true;
  if (transfer_ && core.has_passed(transfer_->deadline)) transfer_.reset();
  if (!is_voter_ && !transfer_) return false;
  if (!core.config.check_quorum || !core.has_passed(next_quorum_check_)) return true;
  // Without a majority, this leader would keep its clients from finding the next one (thesis §6.2).
  next_quorum_check_ = core.after(core.config.election_ticks);
  const bool has_quorum = agreed(core, false, true, [](const Peer& p) { return p.is_active; });
  for (Peer& peer : peers_) peer.is_active = false;
  return has_quorum;
}

bool Leader::propose(Core& core, std::vector<Proposal>& proposals) {
  // With further entries, the successor might never catch up.
  if (transfer_ && !proposals.empty()) return false;
  std::size_t bytes = 0;
  for (const Proposal& proposal : proposals) bytes += proposal.data.size();
  // A batch above the limit must get its turn too, so an empty backlog takes any batch.
  const bool fits = backlog_bytes_ + bytes <= core.config.uncommitted_bytes_max;
  if (!fits && backlog_bytes_ > 0 && bytes > 0) return false;

  for (Proposal& proposal : proposals) {
    const Index index = core.log.last_index().next();
    // Only one change may be unapplied, and nobody can apply the entries of joint consensus. Peers
    // expect an empty entry in the place of such a proposal.
    if (proposal.type == EntryType::conf_change && last_change_ <= core.applied) {
      last_change_ = index;
    } else if (proposal.type != EntryType::normal) {
      proposal = {};
    }
    backlog_bytes_ += proposal.data.size();
    core.log.append({core.term, index, proposal.type, std::move(proposal.data)});
  }
  has_news_ = true;
  return true;
}

void Leader::on_handed_out(const std::vector<Entry>& entries) {
  for (const Entry& entry : entries) {
    if (entry.index > first_index_) backlog_bytes_ -= entry.data.size();
  }
}

void Leader::read(Core& core, MemberId client, const SharedBytes& context) {
  // A client that is not a member gets no entries, so its data is of another history.
  if (client != core.config.id && find(client) == nullptr) return;
  reads_.add(core, client, context);
  has_news_ = true;
}

void Leader::transfer_to(const Core& core, MemberId id) {
  if (id == successor() || !is_voter(core.conf, id)) return;
  if (id == core.config.id) return transfer_.reset();
  transfer_ = Transfer{id, core.after(core.config.election_ticks)};
  replication_to(id)->prompt();
}

void Leader::on_response(const Core& core, const Message& response) {
  Peer* const peer = find(response.from);
  if (peer == nullptr) return;
  has_news_ = true;
  peer->is_active = true;
  if (response.type == MessageType::append_response) {
    if (response.reject) return peer->replication.on_refused(core, response);
    return peer->replication.on_acknowledged(core, response.index);
  }
  peer->round = std::max(peer->round, reads_.round_in(response.context));
  // Reads cause thousands of heartbeats a second, and each could repeat a probe of up to 1 MiB.
  if (response.context.empty() || core.has_passed(peer->next_prompt)) {
    peer->next_prompt = core.after(core.config.heartbeat_ticks);
    peer->replication.prompt();
  }
}

Replication* Leader::replication_to(MemberId follower) {
  has_news_ = true;
  Peer* const peer = find(follower);
  return peer == nullptr ? nullptr : &peer->replication;
}

// A leader that is not a voter any more stays for a transfer (thesis §4.2.2). The others must learn
// that the change is committed, and the successor need not wait for a timeout.
void Leader::on_conf_changed(const Core& core) {
  has_news_ = true;
  match_configuration(core);
  if (!is_voter(core.conf, successor())) transfer_.reset();
  if (is_voter_) return;
  transfer_.reset();
  const auto rank = [](const Peer& p) { return std::pair{p.is_voter, p.replication.match()}; };
  transfer_to(core, std::ranges::max_element(peers_, {}, rank)->replication.follower());
}

// A new member counts as active, because it has had no time to respond.
void Leader::match_configuration(const Core& core) {
  std::vector<Peer> peers;
  for (const MemberId id : all_members(core.conf)) {
    if (id == core.config.id) continue;
    Peer* const known = find(id);
    peers.push_back(known ? std::move(*known) : Peer{.replication = {core, id}, .is_active = true});
    peers.back().is_voter = is_voter(core.conf, id);
  }
  peers_ = std::move(peers);
  is_voter_ = is_voter(core.conf, core.config.id);
}

// ---- Consequences

void Leader::draw_consequences(Core& core) {
  has_news_ = false;
  // The leader writes in parallel with its followers, and counts only its durable entries (thesis
  // §10.2.1). An entry of an earlier term never commits by counting replicas: a later leader could
  // still overwrite it (Raft §5.4.2, figure 8).
  const Index stored = agreed(core, core.commit, core.writes.durable(),
                              [](const Peer& p) { return p.replication.match(); });
  if (stored >= first_index_) core.commit = stored;

  const bool has_new_round = reads_.begin_round();
  if (!reads_.is_empty()) {
    reads_.serve(core,
                 agreed(core, Round{}, reads_.newest(), [](const Peer& p) { return p.round; }));
  }
  const bool is_time = core.has_passed(next_heartbeat_);
  if (is_time) next_heartbeat_ = core.after(core.config.heartbeat_ticks);
  if (is_time || (has_new_round && !reads_.is_empty())) send_heartbeats(core);

  for (Peer& peer : peers_) peer.replication.send_due(core, peer.is_active);

  // The successor has the whole log, so it can win (thesis §3.10). The order goes with each
  // heartbeat, because the successor may be restarting, or have a conf change to apply.
  if (transfer_ && (is_time || !transfer_->is_ordered) &&
      find(successor())->replication.match() == core.log.last_index()) {
    transfer_->is_ordered = true;
    core.send({.type = MessageType::timeout_now, .to = successor(), .term = core.term});
  }
}

// A heartbeat names no entry, so the follower takes its commit index on trust. Beyond the match,
// the follower may lack entries, or hold different ones.
void Leader::send_heartbeats(Core& core) {
  const SharedBytes context = reads_.context();
  for (const Peer& peer : peers_) {
    core.send({.type = MessageType::heartbeat,
               .to = peer.replication.follower(),
               .term = core.term,
               .commit = std::min(core.commit, peer.replication.match()),
               .context = context});
  }
}

std::vector<Node::PeerProgress> Leader::progress(const Core& core) const {
  std::vector<Node::PeerProgress> all;
  all.reserve(peers_.size() + 1);
  for (const Peer& peer : peers_) {
    const Replication& its = peer.replication;
    all.push_back({its.follower(), its.match(), its.position().next(), its.state(), !peer.is_voter,
                   peer.is_active});
  }
  if (is_member(core.conf, core.config.id)) {
    const Index durable = core.writes.durable();
    all.insert(
        std::ranges::lower_bound(all, core.config.id, {}, &Node::PeerProgress::id),
        {core.config.id, durable, durable.next(), ProgressState::replicate, !is_voter_, true});
  }
  return all;
}

}  // namespace quorate::raft
