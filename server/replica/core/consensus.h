// Owns the Raft node, and carries out what the node asks for, like etcd's Ready loop: entries go to
// the WAL, messages to the peers, and committed entries to the apply loop.
#pragma once

#include <vector>

#include "server/replica/core/arrivals.h"
#include "server/replica/core/core.h"
#include "server/replica/core/election_log.h"
#include "server/replica/core/lag_log.h"
#include "server/replica/storage/held_appends.h"

namespace quorate::replica {

class ApplyLoop;
class LeaseCoordinator;
class SnapshotInstaller;

// Thread: main.
class Consensus {
 public:
  struct Parts {
    ApplyLoop& apply_loop;
    LeaseCoordinator& leases;
    SnapshotInstaller& installer;
  };
  Consensus(const Core& core, const Ports& ports, Parts parts, raft::Restored restored, Rng rng);

  // These apply the entries that become committed, so they may run any caller's callback.
  void step(const raft::Event& event) { carry_out(node_.step(event)); }
  // An append waits while the disk is behind, until take_held_appends() finds that it may go on.
  void receive(raft::Message message);
  void take_held_appends();
  // Raft does not see the message.
  void halt_if_from_other_cluster(const raft::Message& message);
  void gone(MemberId peer);  // see raft::PeerGone
  // False if Raft has dropped the proposals.
  [[nodiscard]] bool propose(std::vector<raft::Proposal> proposals);

  // Sends a message that Raft has no part in.
  void send(raft::Message message);
  // True if the leader of this term has offered to take pinned proposals: see propose/pin.h.
  [[nodiscard]] bool leader_takes_pins() const { return pins_term_ == node_.term(); }

  // Logs the followers that lag. Call once per tick.
  void log_lag() { lag_.tick(); }

  [[nodiscard]] const raft::Node& node() const { return node_; }
  // The size of the entries that wait for the WAL.
  [[nodiscard]] std::size_t unsynced_bytes() const { return unsynced_bytes_; }
  [[nodiscard]] Arrivals& arrivals() { return arrivals_; }
  [[nodiscard]] RaftStatus status() const;
  [[nodiscard]] Position position() const;

 private:
  [[nodiscard]] bool must_wait(const raft::Message& append) const;
  void deliver(raft::Message message);
  void carry_out(raft::Actions actions);
  void persist(raft::Persist batch);
  void fetch(const raft::Fetch& wanted);
  void leader_changed(const raft::SoftState& state);

  Core core_;
  LogPort& wal_;
  PeerPort& peers_;
  Parts parts_;
  raft::Node node_;
  Term pins_term_;  // the latest term with such an offer
  Term led_term_;   // the latest term whose leader was known
  std::size_t unsynced_bytes_ = 0;
  HeldAppends held_appends_{core_.config.raft.inflight_bytes_max};
  Arrivals arrivals_{core_.clock};
  ElectionLog elections_{node_, core_.log};
  LagLog lag_{node_, core_.log};
};

// True if the log begins with a restore, and has no entry of a leader.
[[nodiscard]] bool has_only_restored_log(const raft::Node& node);

}  // namespace quorate::replica
