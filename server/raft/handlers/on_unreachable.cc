// The transport reports a lost message, or the result of sending a snapshot.
#include "server/raft/state.h"

namespace quorate::raft {

void Node::State::on_unreachable(MemberId id) {
  if (role != Role::leader) return;
  Tracker::Peer* peer = tracker.find(id);
  // The appends in flight are probably lost.
  if (peer != nullptr && peer->progress.state() == ProgressState::replicate) {
    peer->progress.become_probe();
  }
}

void Node::State::on_snapshot_reported(const SnapshotReported& report) {
  if (role != Role::leader) return;
  if (Tracker::Peer* peer = tracker.find(report.peer)) {
    peer->progress.snapshot_reported(report.arrived);
  }
}

}  // namespace quorate::raft
