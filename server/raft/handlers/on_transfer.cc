// Leadership transfer (thesis §3.10).
#include "common/ensure.h"
#include "server/raft/state.h"

namespace quorate::raft {

// `from` names the transferee, even if another member forwarded the request.
void Node::State::on_transfer_leader(const Message& message) {
  transfer_to(message.from);
}

void Node::State::transfer_to(MemberId to) {
  if (role == Role::follower && leader != MemberId{}) {
    send({.type = MessageType::transfer_leader, .to = leader, .from = to, .term = term});
    return;
  }
  if (role != Role::leader || to == transferee) return;
  Tracker::Peer* peer = tracker.find(to);
  if (peer == nullptr || peer->is_learner) return;
  transferee = MemberId{};
  if (to == config.id) return;
  election_elapsed = 0;  // the transfer may take one election timeout
  transferee = to;
  if (peer->progress.match() == log.last_index()) {
    send_timeout_now(to);
  } else {
    send_append(*peer);
  }
}

// This leader is no longer a voter (thesis §4.2.2). It does not step down at once: the others must
// learn that the change is committed, and the most up-to-date voter can take over without waiting
// for a timeout. If the transfer fails, the leader steps down after one election timeout and the
// others hold an election.
void Node::State::transfer_after_removal() {
  const Tracker::Peer* best = nullptr;
  for (const Tracker::Peer& peer : tracker.peers()) {
    if (peer.is_learner) continue;
    if (best == nullptr || peer.progress.match() > best->progress.match()) best = &peer;
  }
  ENSURE(best != nullptr);
  transferee = MemberId{};
  transfer_to(best->id);
}

void Node::State::send_timeout_now(MemberId to) {
  send({.type = MessageType::timeout_now, .to = to, .term = term});
}

void Node::State::on_timeout_now() {
  // No pre-vote: the leader itself asks for this.
  if (role == Role::follower) stand_for_election(Election::transfer);
}

}  // namespace quorate::raft
