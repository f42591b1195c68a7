#include "server/replica/core/consensus.h"

#include <utility>

#include "common/restored_term.h"
#include "common/text/hex.h"
#include "server/raft/configuration.h"
#include "server/raft/entry_log.h"
#include "server/replica/apply/state_machine.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/apply_loop.h"
#include "server/replica/core/lease_coordinator.h"
#include "server/replica/core/proposer.h"
#include "server/replica/core/reads.h"
#include "server/replica/core/snapshot_installer.h"
#include "server/replica/propose/pin.h"

namespace quorate::replica {
namespace {

// Leaders begin with term 2, so a WAL of term 1 holds only what its member wrote at its first
// start.
raft::Restored with_founding(raft::Restored log) {
  log.is_founding =
      log.start_index == Index{} && !log.entries.empty() && log.entries.back().term == Term{1};
  return log;
}

raft::Config with_restored_term(raft::Config config, const Clock& clock) {
  config.restored_term = restored_term_at(clock.wall());
  return config;
}

// True if another leader writes to a member that is the only voter of its cluster. That happens
// when an initial member has lost its disk and bootstrapped again: ids derive from the flags, so it
// has its old ids. Its new WAL may match the leader's in index and term, and Raft would merge two
// histories. A restored member may keep its ids too, and its term is above that of its old cluster.
bool is_from_other_cluster(const raft::Message& message, const raft::Node& node) {
  using raft::MessageType;
  const auto& voters = node.conf_state().voters;
  if (voters.size() != 1 || *voters.begin() != node.id()) return false;
  if (message.term < node.term() && raft::is_member(node.conf_state(), message.from)) return false;
  const bool is_from_leader = message.type == MessageType::append ||
                              message.type == MessageType::heartbeat ||
                              message.type == MessageType::snapshot;
  // After a restart, the WAL may hold changes of the members that are not applied yet.
  const bool knows_members =
      node.role() == raft::Role::leader || node.applied_index() == node.last_index();
  return is_from_leader && knows_members;
}

// A standby may hold the only copy of the writes that the voters have lost.
std::string conflict_message(raft::LogConflict conflict, const raft::Node& node,
                             const Config& config) {
  std::string message = message_about(conflict);
  if (has_only_restored_log(node)) {
    message +=
        ". If you have done that with different tools, this member may have raised the revision of "
        "Kubernetes unasked: restore all again, with the same --bump-revision";
  }
  if (conflict == raft::LogConflict::foreign_entries && config.is_read_replica) {
    message +=
        ". To keep the data of this read replica: stop the voters, and start it once with "
        "--force-new-cluster";
  }
  return message;
}

// A write that the disk has lost at the end of the WAL looks like one that a power cut interrupted.
// Only the leader knows that this member acknowledged it, so its word counts as corruption. With
// foreign entries, either log may be the one to keep.
void halt_for(raft::LogConflict conflict, const raft::Node& node, const Config& config,
              Lifecycle& lifecycle) {
  const std::string reason = conflict_message(conflict, node, config);
  if (conflict == raft::LogConflict::lost_entries) return lifecycle.halt_corrupt(reason);
  lifecycle.halt(reason);
}

}  // namespace

bool has_only_restored_log(const raft::Node& node) {
  return node.first_index() > Index{1} && node.term_of(node.last_index()) == Term{1};
}

Consensus::Consensus(const Core& core, const Ports& ports, Parts parts, raft::Restored restored,
                     Rng rng)
    : core_{core},
      wal_{ports.log},
      peers_{ports.peers},
      parts_{parts},
      node_{with_restored_term(core.config.raft, core.clock), rng,
            with_founding(std::move(restored))} {}

void Consensus::receive(raft::Message message) {
  const bool is_append = message.type == raft::MessageType::append;
  if (!is_append || (held_appends_.is_empty() && !must_wait(message))) {
    return deliver(std::move(message));
  }
  held_appends_.add(std::move(message));
  take_held_appends();
}

// The leader's window is not enough: etcd counts only messages.
bool Consensus::must_wait(const raft::Message& append) const {
  if (append.entries.empty()) return false;
  return unsynced_bytes_ >= core_.config.raft.inflight_bytes_max ||
         parts_.apply_loop.is_backend_behind();
}

void Consensus::take_held_appends() {
  while (!held_appends_.is_empty() && !must_wait(held_appends_.front())) {
    if (core_.lifecycle.is_halted()) return;
    deliver(held_appends_.take());
  }
  // A full disk may stay full for long. By then, a snapshot may need less space than these entries.
  if (!held_appends_.is_empty() && wal_.free_bytes() == 0) held_appends_.clear();
}

// A held append of a leader that is gone would later count as a sign of life.
void Consensus::gone(MemberId peer) {
  if (peer == node_.leader()) held_appends_.clear();
  step(raft::PeerGone{peer});
}

void Consensus::halt_if_from_other_cluster(const raft::Message& message) {
  if (is_from_other_cluster(message, node_) && !core_.state.members().is_removed(message.from)) {
    core_.lifecycle.halt(
        "this member is a cluster by itself, but member " + to_hex(message.from) +
        " leads a larger one with the same id. Most likely this machine has lost its data, and its "
        "flags have bootstrapped a new cluster (split brain). Writes made here since then are not "
        "in the other cluster. " +
        std::string{kHowToReplaceMember});
  }
}

void Consensus::deliver(raft::Message message) {
  halt_if_from_other_cluster(message);
  if (core_.lifecycle.is_halted()) return;
  if (offers_pins(message) && message.term >= node_.term()) pins_term_ = message.term;
  arrivals_.heard(message);
  const raft::Event event{raft::Received{std::move(message)}};
  step(event);
  elections_.heard(std::get<raft::Received>(event).message);
}

bool Consensus::propose(std::vector<raft::Proposal> proposals) {
  raft::Actions actions = node_.propose(std::move(proposals));
  const bool is_dropped = actions.proposals_dropped;
  carry_out(std::move(actions));
  return !is_dropped;
}

void Consensus::send(raft::Message message) {
  std::vector<raft::Message> one;
  one.push_back(std::move(message));
  peers_.send(std::move(one));
}

void Consensus::carry_out(raft::Actions actions) {
  if (actions.conflict) halt_for(*actions.conflict, node_, core_.config, core_.lifecycle);
  if (actions.persist) persist(std::move(*actions.persist));
  for (raft::Message& message : actions.send) offer_pins(message);
  if (!actions.send.empty()) peers_.send(std::move(actions.send));
  for (const raft::Fetch& each : actions.fetches) fetch(each);
  if (actions.soft_state) leader_changed(*actions.soft_state);
  // The same member may lead again, but it has dropped the questions of its earlier term.
  if (node_.leader() != MemberId{} && std::exchange(led_term_, node_.term()) != node_.term()) {
    core_.reads.index_queue().leader_changed();
    parts_.leases.leader_changed();
  }
  for (const auto& ready : actions.reads) {
    core_.reads.index_queue().confirmed(ready.context, ready.index, core_.clock.now());
  }
  for (auto& entry : actions.apply) parts_.apply_loop.add(std::move(entry));
  parts_.apply_loop.run();
}

void Consensus::persist(raft::Persist batch) {
  const std::size_t bytes = raft::cost_bytes(batch.entries);
  unsynced_bytes_ += bytes;
  Callback<void()> durable = [this, id = batch.id, bytes] {
    unsynced_bytes_ -= bytes;
    core_.proposer.write_ended();
    step(raft::Persisted{id});
  };
  if (batch.snapshot) {
    // The snapshot includes the entries that wait to be applied. Raft already has the snapshot's
    // members, so a change of the members among those entries would be judged wrongly.
    parts_.apply_loop.drop_waiting();
    core_.proposer.snapshot_received(batch.snapshot->term);
    durable = [this, snapshot = *batch.snapshot, durable = std::move(durable)]() mutable {
      parts_.installer.add(snapshot);
      durable();
    };
  }
  arrivals_.appended(batch.entries, node_.hard_state());
  core_.proposer.write_began();
  wal_.append(std::move(batch), std::move(durable));
}

void Consensus::fetch(const raft::Fetch& wanted) {
  wal_.fetch(wanted, [this, wanted](Result<std::vector<raft::Entry>> entries) {
    if (core_.lifecycle.is_halted()) return;
    if (!entries) {
      core_.log.warn("the Raft log cannot be read for a lagging member; sending it a snapshot",
                     {{"remote-peer-id", to_hex(wanted.peer)}, {"error", entries.error().message}});
    }
    step(raft::Fetched{wanted.peer, wanted.first,
                       entries ? std::move(*entries) : std::vector<raft::Entry>{}});
  });
}

void Consensus::leader_changed(const raft::SoftState& state) {
  elections_.changed();
  if (state.role != raft::Role::leader) parts_.leases.leadership_lost();
  if (state.leader == MemberId{}) return;
  ++core_.state.counters().leader_changes;
  core_.state.counters().leader_since = core_.clock.wall().time_since_epoch();
  core_.reads.index_queue().leader_changed();
}

RaftStatus Consensus::status() const {
  return {node_.leader(),       node_.hard_state().vote,     node_.term(),
          node_.commit_index(), parts_.apply_loop.applied(), node_.role()};
}

Position Consensus::position() const {
  return {.applied = parts_.apply_loop.applied(),
          .revision = core_.state.store().revision(),
          .compacted = core_.state.store().compacted(),
          .has_first_entry = node_.first_index() == Index{1},
          .is_serving = core_.lifecycle.is_serving(),
          .leads = node_.role() == raft::Role::leader ? node_.term() : Term{},
          .last = node_.last_index()};
}

}  // namespace quorate::replica
