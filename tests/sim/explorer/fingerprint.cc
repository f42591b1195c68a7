#include "tests/sim/explorer/fingerprint.h"

#include <algorithm>
#include <memory>

#include "server/raft/state.h"
#include "tests/sim/explorer/hash.h"

namespace quorate::raft {

// A structured binding must name every field. So a new field stops the build until it is hashed
// here, or is left out on purpose. The fields "of this step" are empty between two steps.
class Fingerprint : public sim::explorer::BasicHash<Fingerprint> {
 public:
  explicit Fingerprint(const Node& node) : core_{node.state_->core} {
    [[maybe_unused]] const auto& [core, role, told] = *node.state_;
    add(core, role);
  }

  static Node copy_of(const Node& node) {
    static Node hollow{{.id = MemberId{1}}, Rng{0}, {}};  // only the first copy discards a state
    Node copy{std::move(hollow)};
    copy.state_ = std::make_unique<Node::State>(*node.state_);
    copy.state_->core.rng = sim::explorer::rng_of(node.id(), node.term());
    return copy;
  }

  using BasicHash::take;

  // Deadlines and writes count from now, so that the same state at another time hashes alike.
  void take(Deadline deadline) { add(std::max(deadline, core_.now).value() - core_.now.value()); }
  void take(PersistId id) { add(id.value() - core_.writes.completed().value()); }

  void take(const Core& core) {
    [[maybe_unused]] const auto& [config, rng, now, successor_expected, term, vote, commit, log,
                                  conf, shared_log, questions, writes, saved, saved_index,
                                  unsaved_snapshot, must_save_commit, new_promises, promises,
                                  applying, applied, awaits_conf, actions] = core;
    add(successor_expected, term, vote, commit, log.stored_start(), log.start_index(),
        log.entries(), conf, shared_log, questions, writes, saved, promises, applying, applied,
        awaits_conf);
  }
  void take(const Core::Promise& promise) {
    const auto& [write, message] = promise;
    add(write, message);
  }
  void take(const PendingWrites& pending) {
    [[maybe_unused]] const auto& [durable, hard_state, newest, completed, writes] = pending;
    add(durable, hard_state.term, hard_state.vote, newest);
    for (const auto& [last, its_hard_state] : writes) add(last, its_hard_state);
  }
  // Terms only rise, so it matters only whether these two are the current one.
  void take(const SharedLog& shared_log) {
    const auto& [compared_term, founding_term] = shared_log;
    add(compared_term == core_.term, founding_term.has_value(), founding_term == core_.term);
  }
  void take(const Question& question) {
    const auto& [context, commit] = question;
    add(context, commit);
  }

  void take(const Follower& follower) {
    const auto& [leader, timeout_ticks, timeout, silence, has_noticed_silence, removed_leader,
                 failover, poll, refused, gate] = follower;
    const auto& [is_open, waiting] = gate;
    add(leader, timeout_ticks, timeout, silence, has_noticed_silence, removed_leader, failover,
        poll, refused, is_open, waiting);
  }
  void take(const Follower::Refused& refused) {
    const auto& [previous, leader_commit] = refused;
    add(previous, leader_commit);
  }
  void take(const Failover& failover) {
    const auto& [leader, is_leader_gone, round, yield, wait, gone, grants] = failover;
    add(leader, is_leader_gone, round, yield, wait, gone, grants);
  }
  void take(const Ballot& ballot) {
    const auto& [awaited, grants] = ballot;
    add(awaited, grants);
  }
  // The cause is only reported to the caller.
  void take(const Candidate& candidate) {
    [[maybe_unused]] const auto& [cause, ballot, timeout] = candidate;
    add(ballot, timeout);
  }

  void take(const Leader& leader) {
    [[maybe_unused]] const auto& [cause, first_index, last_change, is_voter, has_news,
                                  backlog_bytes, next_heartbeat, next_quorum_check, peers, reads,
                                  transfer] = leader;
    add(first_index, std::max(last_change, core_.applied), is_voter, backlog_bytes, next_heartbeat,
        next_quorum_check, peers, reads, transfer);
  }
  void take(const Leader::Peer& peer) {
    const auto& [replication, is_voter, is_active, round, next_prompt] = peer;
    [[maybe_unused]] const auto& [follower, match, position, told_commit, is_prompted, state] =
        replication;
    add(is_voter, is_active, round, next_prompt, follower, match, position, told_commit, state);
  }
  void take(const Leader::Transfer& transfer) {
    const auto& [successor, deadline, is_ordered] = transfer;
    add(successor, deadline, is_ordered);
  }
  void take(const Replication::Probing& probing) {
    const auto& [is_waiting] = probing;
    add(is_waiting);
  }
  void take(const Replication::Streaming& streaming) {
    const auto& [window, window_bytes, is_fetching, fetched] = streaming;
    add(window.size(), window_bytes, is_fetching, fetched);
    for (const auto& [last, bytes] : window) add(last, bytes);
  }
  void take(const Replication::Snapshotting&) {
    static_assert(std::is_empty_v<Replication::Snapshotting>);
  }
  void take(const ReadRounds& rounds) {
    const auto& [floor, newest, reads] = rounds;
    add(floor, newest, reads.size());
    for (const auto& [client, context, index, round] : reads) add(client, context, index, round);
  }

 private:
  const Core& core_;
};

}  // namespace quorate::raft

namespace quorate::sim::explorer {

raft::Node copy_of(const raft::Node& node) {
  return raft::Fingerprint::copy_of(node);
}

std::uint64_t fingerprint_of(const raft::Node& node) {
  return raft::Fingerprint{node}.value();
}

}  // namespace quorate::sim::explorer
