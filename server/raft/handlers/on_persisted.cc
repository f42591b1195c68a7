// A write to the log has become durable. The leader writes in parallel with its followers (thesis
// §10.2.1).
#include "server/raft/state.h"

namespace quorate::raft {

void Node::State::on_persisted(PersistId id) {
  writes.complete(id);
  release_held();
  const HardState& durable = writes.hard_state();
  if (role == Role::candidate && durable.term == term && durable.vote == config.id) {
    tracker.record_vote(config.id, true);
    decide_election();
  }
  if (role != Role::leader) return;
  // The leader's own entries count towards the quorum once they are durable. They do not count if
  // the leader has left the configuration and is transferring its leadership.
  Tracker::Peer* own = tracker.find(config.id);
  if (own == nullptr || !own->progress.acknowledged(writes.durable())) return;
  if (advance_commit()) after_commit();
}

}  // namespace quorate::raft
