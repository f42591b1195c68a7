// Expires and renews leases. The leader revokes expired leases; the other members forward their
// keep-alives to the leader.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "server/replica/base/peer_port.h"
#include "server/replica/core/core.h"

namespace quorate::replica {

// Thread: main.
class LeaseCoordinator {
 public:
  LeaseCoordinator(const Core& core, PeerPort& peers, Rng& rng)
      : core_{core}, peers_{peers}, rng_{rng} {}

  // ---- Requests

  // Resets the lease to its full TTL. `done` gets 0 if the lease does not exist.
  void renew(LeaseId id, LeaseRenewed done);
  void look_up(LeaseId id, LeaseFound done);
  // A random id for a grant that names none.
  [[nodiscard]] LeaseId unused_id() { return core_.state.leases().lease_table().unused_id(rng_); }

  // ---- For the other parts of the replica

  void tick();
  // Makes the end of this turn check what is due. Call after a tick or a revoke.
  void wake() { is_awake_ = true; }
  // Call when the first entry of a term is applied. All entries of earlier terms are applied then.
  void term_began(Term term);
  void leadership_lost();
  // Call if another member may lead by now. Keep-alives then wait for the next read index.
  void require_confirmation() { needs_confirmation_ = true; }
  // Call when the leader of a new term becomes known. It gets the open questions at once.
  void leader_changed();
  // Call right before the turn's proposals leave.
  void end_turn();
  // Fails all waiting requests.
  void stop(const Error& error);

 private:
  // A keep-alive that waits for the leader, or for the revoke of its expired lease.
  struct Renewal {
    LeaseId id;
    std::uint64_t deadline_tick;
    LeaseRenewed done;
    RequestId question = {};  // the open request to the leader; 0: none was sent, or it failed
  };

  // A TTL lookup that waits for a leader, or for its response.
  struct LookUp {
    LeaseId id;
    std::uint64_t deadline_tick;
    LeaseFound done;
    RequestId question = {};  // as above
  };

  [[nodiscard]] lease::ExpiryTracker& expiry() const { return core_.state.leases().expiry(); }
  [[nodiscard]] bool is_standing_still();
  [[nodiscard]] bool was_stopped() const;
  void revoke(LeaseId id);
  void delete_orphans();
  void delete_orphan(const std::string& key);
  void checkpoint(const std::vector<lease::Checkpoint>& checkpoints, CommandDone done);
  void renew(Renewal renewal);
  void confirm_with_read_index(Renewal renewal);
  void look_up(LookUp asked);
  void confirm_with_read_index(LookUp unknown);
  void ask_leader(Renewal& renewal);
  void leader_responded(RequestId question, const Result<std::int64_t>& ttl);
  void respond_to_renewals();
  void leader_found(RequestId question, const Result<LeaseView>& lease);
  void respond_to_look_ups();
  [[nodiscard]] LeaseView view(LeaseId id, std::optional<std::int64_t> remaining) const;

  Core core_;
  PeerPort& peers_;
  Rng& rng_;
  std::deque<Renewal> renewals_;
  std::deque<LookUp> look_ups_;
  bool is_awake_ = false;
  bool needs_confirmation_ = false;
  std::chrono::steady_clock::time_point running_at_;  // when this process was last seen running
  Index applied_;                                     // at the last check
  std::uint64_t applied_tick_ = 0;
  std::size_t orphans_under_way_ = 0;
  std::uint64_t orphans_retry_tick_ = 0;  // after a failure
};

}  // namespace quorate::replica
