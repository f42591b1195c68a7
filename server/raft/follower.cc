#include "server/raft/follower.h"

#include <algorithm>
#include <utility>

#include "server/raft/configuration.h"

namespace quorate::raft {
namespace {

// A log of term 1 is restored or new. The guards of a start need the whole timeout for those: a
// member with the data from before a restore would win an early election.
bool may_have_had_leader(const Core& core) {
  return core.log.last_term() > Term{1};
}

}  // namespace

Follower::Follower(Core& core) : timeout_ticks_{core.draw_election_timeout()} {
  wait_anew(core);
}

// ---- Waiting for a leader

void Follower::wait_anew(const Core& core) {
  timeout_ = core.after(timeout_ticks_);
  silence_ = core.after(core.config.election_ticks);
  has_noticed_silence_ = false;
  failover_.reset();
}

bool Follower::tick(Core& core) {
  if (core.config.has_failover && core.has_passed(silence_) &&
      !std::exchange(has_noticed_silence_, true)) {
    Failover& failover = lose_leader();
    if (leader_ != MemberId{}) failover.on_silence(core);
  } else if (failover_) {
    failover_->tick(core);
  }
  // A random timeout would disturb the round that replaces a silent leader.
  if (failover_ && failover_->is_round_open() && core.has_passed(silence_)) {
    postpone_timeout();
    return false;
  }
  return core.has_passed(timeout_);
}

void Follower::on_peer_gone(Core& core, MemberId peer) {
  if (!core.config.has_failover) return;
  const bool may_follow_restart = peer == MemberId{} && may_have_had_leader(core);
  if (leader_ == MemberId{} && !may_follow_restart) return;
  if (peer == leader_ || failover_) lose_leader().on_peer_gone(core, peer);
}

// The transport drops a removed member's messages, and so also its order to stand for election.
//
// A removed etcd leads until it exits. If one voter remains, that etcd takes itself for the sole
// voter, and confirms reads without asking. So its successor waits for the election timeout.
void Follower::on_member_removed(Core& core, const ConfApplied& removal) {
  const MemberId member = removal.change.member;
  if (!core.config.has_failover || member != leader_) return;
  removed_leader_ = member;
  lose_leader();
  if (!removal.may_leader_be_etcd || core.conf.voters.size() > 1) on_peer_gone(core, member);
}

Failover& Follower::lose_leader() {
  read_gate_.close();  // another process may lead when the leader is heard again
  return failover_ ? *failover_ : failover_.emplace(leader_);
}

// If the leader's process has ended, only a failover's candidate gets an early vote. Other
// candidates, such as etcd, extend leases as if a whole election timeout had passed.
bool Follower::is_loyal(const Core& core, Cause cause) const {
  if (failover_ && cause == Cause::failover) return false;
  return leader_ != MemberId{} && !core.has_passed(silence_);
}

void Follower::on_failover_request(Core& core, const Message& request) {
  if (leader_ == MemberId{} && !may_have_had_leader(core)) return;
  if (failover_ && failover_->on_request(core, request)) respond_to_vote(core, leader_, request);
}

void Follower::begin_poll(Core& core) {
  leader_ = {};
  read_gate_.close();
  timeout_ticks_ = core.draw_election_timeout();
  timeout_ = core.after(timeout_ticks_);
  poll_.emplace(core, MessageType::pre_vote, Cause::timeout);
}

// A response does not tell which request it belongs to. An open round takes it, because that round
// may have yielded to another member.
void Follower::on_pre_vote_response(const Core& core, const Message& response) {
  if (failover_ && (failover_->is_round_open() || !poll_)) {
    if (!response.reject) failover_->on_grant(core, response.from);
  } else if (poll_) {
    poll_->count(response);
    if (poll_->is_lost(core)) end_poll();
  }
}

std::optional<Cause> Follower::mandate(const Core& core) const {
  if (poll_ && poll_->is_won(core)) return Cause::timeout;
  if (failover_ && failover_->is_won(core)) return Cause::failover;
  return std::nullopt;
}

// ---- Following a leader

void Follower::on_leader_message(Core& core, const Message& message) {
  // Under writes, appends are still on their way to this member. Each would end the failover.
  if (message.from == removed_leader_ && message.from == leader_) return;
  if (message.from != leader_ || failover_) {
    // A term has only one leader. But voters that were rolled back may elect a second one, and a
    // learner holds no election in which it would forget the first.
    if (message.from != leader_ && leader_ != MemberId{} && !core.has_passed(silence_)) return;
    if (!message.snapshot) core.shared_log.on_leader_back(core, message);
    leader_ = message.from;
    read_gate_.close();
    refused_.reset();
    end_poll();
  }
  wait_anew(core);
  if (message.type == MessageType::append) return on_append(core, message);
  if (message.type == MessageType::heartbeat) return on_heartbeat(core, message);
  on_snapshot(core, *message.snapshot);
}

void Follower::on_append(Core& core, const Message& append) {
  if (is_foreign(core, append)) {
    core.actions.conflict = LogConflict::foreign_entries;
    return;
  }
  // The leader's log has this member's committed entries, also those that are compacted here.
  const bool connects =
      append.index <= core.commit || core.log.matches(append.index, append.log_term);
  if (!connects || core.shared_log.is_skipped_by(core, append)) return refuse(core, append);

  core.store(append.entries);
  const Index end{append.index.value() + append.entries.size()};
  const Index commit = std::min(append.commit, end);
  // An append that only brings the commit index needs no response. Its previous entry is of this
  // term, so this member has acknowledged it to this leader. If that response was lost, the leader
  // sends an empty append after the next heartbeat, and that one does not raise the commit index.
  const bool is_commit_only =
      append.entries.empty() && append.log_term == core.term && commit > core.commit;
  core.commit_to(commit);
  accept(core, end);
  if (!is_commit_only) acknowledge(core, end);
}

void Follower::refuse(Core& core, const Message& append) {
  // If the leader cannot go back, etcd repeats a refused append at once. So the same refusal leaves
  // only once between two heartbeats.
  const bool is_repeated = refused_ && refused_->previous == append.index;
  refused_ = Refused{append.index, append.commit};
  if (is_repeated) return;
  EntryLog::Place hint =
      core.log.last_possible_match(std::min(append.index, core.log.last_index()), append.log_term);
  const std::optional<EntryLog::Place> wanted = core.shared_log.wanted_start(core);
  if (wanted && wanted->index < hint.index) hint = *wanted;
  core.promise({.type = MessageType::append_response,
                .to = leader_,
                .term = core.term,
                .log_term = hint.term,
                .index = append.index,
                .reject = true,
                .reject_hint = hint.index});
}

void Follower::on_heartbeat(Core& core, const Message& heartbeat) {
  // A leader names only entries that this member has acknowledged.
  if (heartbeat.commit > core.log.last_index()) {
    core.actions.conflict = LogConflict::lost_entries;
    return;
  }
  core.commit_to(heartbeat.commit);
  const std::optional<Refused> refused = std::exchange(refused_, std::nullopt);
  core.shared_log.on_heartbeat(core, heartbeat,
                               refused ? std::optional{refused->leader_commit} : std::nullopt);
  // The match may lag behind the acknowledgements. It is 0 if the leader's process has had none.
  if (heartbeat.commit == Index{}) read_gate_.close();
  read_gate_.on_match(core, leader_, heartbeat.commit);
  core.send({.type = MessageType::heartbeat_response,
             .to = leader_,
             .term = core.term,
             .context = heartbeat.context});
}

// A snapshot that is of no use gets no response. The leader's next append finds out what this
// member needs, or reports the conflict once the snapshot's file is no longer in use.
void Follower::on_snapshot(Core& core, SnapshotMeta snapshot) {
  snapshot.conf = sorted(std::move(snapshot.conf));
  if (!check_conf(snapshot.conf) || !is_member(snapshot.conf, core.config.id)) return;
  // A founding member cannot tell by index and term that it has the snapshot's entries.
  const bool trusts_log = !core.shared_log.is_founding();
  if (trusts_log ? contradicts_committed(core, snapshot.index, snapshot.term)
                 : snapshot.index < core.commit) {
    return;
  }
  const bool has_entries =
      snapshot.index <= core.commit || core.log.matches(snapshot.index, snapshot.term);
  if (trusts_log && has_entries) {
    core.commit_to(snapshot.index);
  } else {
    core.install(snapshot);
  }
  accept(core, snapshot.index);
  acknowledge(core, snapshot.index);
}

// The log agrees with the leader's up to here.
void Follower::accept(Core& core, Index index) {
  refused_.reset();
  core.shared_log.on_accepted(core, index);
  read_gate_.close();
  read_gate_.on_match(core, leader_, index);
}

void Follower::acknowledge(Core& core, Index index) const {
  core.promise(
      {.type = MessageType::append_response, .to = leader_, .term = core.term, .index = index});
}

void Follower::on_read_index_response(Core& core, const Message& response) {
  read_gate_.on_response(core, leader_, response);
}

}  // namespace quorate::raft
