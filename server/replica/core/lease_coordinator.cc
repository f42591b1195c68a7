#include "server/replica/core/lease_coordinator.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/ensure.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"
#include "server/replica/core/reads.h"

namespace quorate::replica {
namespace {

// The most timers handled in one turn: about 3 ms of the main thread.
constexpr std::size_t kTimersPerTurn = 2000;

// The disk or the cluster counts as stalled if entries wait and none was applied for this many
// ticks. Shorter than ExpiryTracker::kRetryAfter.
constexpr std::uint64_t kStandstillTicks = 10;

constexpr std::size_t kOrphansPerTick = 500;

constexpr auto kExpiry = OwnChangeListener::Cause::lease_expiry;

}  // namespace

void LeaseCoordinator::tick() {
  const bool has_rivals = core_.consensus.node().conf_state().voters.size() > 1;
  if (has_rivals && expiry().is_primary() && was_stopped()) require_confirmation();
  running_at_ = core_.clock.now();
  wake();
}

// True if this process or its host was paused for so long that another member may lead by now.
bool LeaseCoordinator::was_stopped() const {
  return core_.clock.now() - running_at_ > core_.config.election_timeout / 3;
}

// Leases begin to expire only once this leader has applied its first entry, and thus all entries of
// earlier terms.
void LeaseCoordinator::term_began(Term term) {
  const raft::Node& node = core_.consensus.node();
  const bool is_ours = node.role() == raft::Role::leader && term == node.term();
  if (!is_ours || expiry().is_primary()) return;
  // The previous leader may go on renewing leases for two election timeouts. By then it has noticed
  // that it no longer leads. An early election adds the timeout that it has saved, because the
  // evidence of that leader's end may be false.
  const int timeouts = node.was_elected_early() ? 3 : 2;
  needs_confirmation_ = false;  // a majority has just taken the term's first entry
  expiry().promote(core_.clock.now(), timeouts * core_.config.election_timeout);
  wake();  // for the requests that have waited for this
}

void LeaseCoordinator::leadership_lost() {
  expiry().demote();
}

// Asking twice does no harm. A late response of the earlier leader is ignored.
void LeaseCoordinator::leader_changed() {
  for (Renewal& each : renewals_) each.question = {};
  for (LookUp& each : look_ups_) each.question = {};
  wake();
}

// Revokes are proposed in our own term and never forwarded, so a deposed leader cannot expire a
// lease.
void LeaseCoordinator::end_turn() {
  const bool stands_still = is_standing_still();
  respond_to_renewals();
  respond_to_look_ups();
  if (!std::exchange(is_awake_, false) || !expiry().is_primary()) return;
  ENSURE(core_.consensus.node().role() == raft::Role::leader);
  // A revoke must go to Raft in this turn. If it waited, this member could lose leadership and
  // forward it to a new leader, with which the client has renewed the lease.
  if (!core_.proposer.may_propose()) return;
  // The earlier revokes are still in the log. Proposing them again would only make the log longer.
  if (stands_still) return;
  const auto due = expiry().poll(core_.clock.now(), kTimersPerTurn);
  for (const LeaseId id : due.revokes) revoke(id);
  if (!due.checkpoints.empty())
    checkpoint(due.checkpoints, [](const Command&, const Result<Applied>&) {});
  delete_orphans();
}

// A key whose lease is gone has expired. The deletion goes through the log as a plain transaction,
// so members of etcd apply it in the same way.
void LeaseCoordinator::delete_orphans() {
  const lease::LeaseTable::Orphans& orphans = core_.state.leases().lease_table().orphans();
  if (orphans.empty() || orphans_under_way_ > 0 || core_.ticks.now() < orphans_retry_tick_) return;
  std::vector<std::string> keys;
  for (auto it = orphans.begin(); it != orphans.end() && keys.size() < kOrphansPerTick; ++it) {
    keys.push_back(it->first);
  }
  core_.log.warn("deleting keys whose lease no longer exists",
                 {{"keys", std::uint64_t{orphans.size()}}, {"first-key", keys.front()}});
  for (const std::string& key : keys) delete_orphan(key);
}

// The transaction's compare protects a key that a client puts again in the meantime.
void LeaseCoordinator::delete_orphan(const std::string& key) {
  const auto state = core_.state.store().index().find(key);
  if (!state) return core_.state.leases().attachments().detach(key);
  auto request = std::make_shared<etcdserverpb::TxnRequest>();
  etcdserverpb::Compare& unchanged = *request->add_compare();
  unchanged.set_key(key);
  unchanged.set_target(etcdserverpb::Compare::MOD);
  unchanged.set_mod_revision(state->mod_revision.value());
  request->add_success()->mutable_request_delete_range()->set_key(key);
  const std::string wire = request->SerializeAsString();
  ++orphans_under_way_;
  const auto done = [this](const Command&, const Result<Applied>& result) {
    --orphans_under_way_;
    if (!result) orphans_retry_tick_ = core_.ticks.deadline();
  };
  core_.proposer.propose(core_.state.access().root(), TxnPtr{std::move(request)}, wire,
                         core_.proposer.reported(kExpiry, done), Repeat::if_lost,
                         Initiator::expiry);
}

bool LeaseCoordinator::is_standing_still() {
  const raft::Node& node = core_.consensus.node();
  if (applied_ != node.applied_index()) {
    applied_ = node.applied_index();
    applied_tick_ = core_.ticks.now();
  }
  return node.last_index() > applied_ && core_.ticks.now() - applied_tick_ > kStandstillTicks;
}

void LeaseCoordinator::revoke(LeaseId id) {
  etcdserverpb::LeaseRevokeRequest request;
  request.set_id(id.value());
  const auto done = [this, id](const Command&, const Result<Applied>& result) {
    if (result) {
      ++core_.state.counters().leases_expired;
    } else {
      expiry().revoke_failed(id);
    }
  };
  const std::string wire = request.SerializeAsString();
  core_.proposer.propose(core_.state.access().root(), std::move(request), wire,
                         core_.proposer.reported(kExpiry, done), Repeat::never, Initiator::expiry);
}

void LeaseCoordinator::checkpoint(const std::vector<lease::Checkpoint>& checkpoints,
                                  CommandDone done) {
  etcdserverpb::LeaseCheckpointRequest request;
  for (const auto& each : checkpoints) {
    auto* checkpoint = request.add_checkpoints();
    checkpoint->set_id(each.id.value());
    checkpoint->set_remaining_ttl(each.remaining);
  }
  core_.proposer.propose_own({}, std::move(request), std::move(done), Repeat::never);
}

// ---- Keep-alives

void LeaseCoordinator::renew(LeaseId id, LeaseRenewed done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  renew({id, core_.ticks.deadline(), std::move(done)});
}

void LeaseCoordinator::renew(Renewal renewal) {
  if (!expiry().is_primary()) {
    ask_leader(renewal);
    renewals_.push_back(std::move(renewal));
    return;
  }
  const auto renewed = expiry().renew(renewal.id, core_.clock.now());
  switch (renewed.state) {
    case lease::Renewal::State::unknown:
      return confirm_with_read_index(std::move(renewal));
    case lease::Renewal::State::ended:
      renewals_.push_back(std::move(renewal));
      return;
    case lease::Renewal::State::renewed:
      break;
  }
  // Another leader may have revoked the lease. Only the response waits, so that a short outage
  // does not let the lease expire.
  if (needs_confirmation_ || was_stopped()) return confirm_with_read_index(std::move(renewal));
  ++core_.state.counters().leases_renewed;
  if (!renewed.must_clear_checkpoint) return renewal.done(renewed.ttl);
  // Clear the checkpoint, or the next leader would expire the lease too early.
  const LeaseId id = renewal.id;
  checkpoint({{id, 0}}, [this, renewal = std::move(renewal), ttl = renewed.ttl](
                            const Command&, const Result<Applied>& result) mutable {
    if (result) return renewal.done(ttl);
    const Error& error = result.error();
    if (error != etcd_error::kLeaderChanged() && error != etcd_error::kLeaderFailed())
      return renewal.done(error);
    renew(std::move(renewal));  // the new leader knows nothing of this renewal
  });
}

// The client may know of a grant that this member has not applied yet, or that another leader has
// committed. So the lease counts as gone only after a read index is confirmed.
void LeaseCoordinator::confirm_with_read_index(Renewal renewal) {
  core_.reads.confirm([this, renewal = std::move(renewal)](const Status& status) mutable {
    if (!status) return renewals_.push_back(std::move(renewal));  // the next tick tries again
    running_at_ = core_.clock.now();
    needs_confirmation_ = false;
    const bool is_gone =
        expiry().is_primary() && !core_.state.leases().lease_table().find(renewal.id);
    if (is_gone) return renewal.done(std::int64_t{0});
    renew(std::move(renewal));
  });
}

void LeaseCoordinator::ask_leader(Renewal& renewal) {
  const MemberId leader = core_.consensus.node().leader();
  const bool is_asked = renewal.question != RequestId{};
  if (is_asked || leader == MemberId{} || leader == core_.config.id) return;
  renewal.question = core_.ids.next();
  peers_.renew_lease(leader, renewal.id,
                     [this, question = renewal.question](const Result<std::int64_t>& ttl) {
                       leader_responded(question, ttl);
                     });
}

void LeaseCoordinator::leader_responded(RequestId question, const Result<std::int64_t>& ttl) {
  const auto asked = std::ranges::find(renewals_, question, &Renewal::question);
  if (asked == renewals_.end()) return;  // it has timed out
  if (!ttl) {
    asked->question = {};  // the next tick asks again
    return;
  }
  LeaseRenewed done = std::move(asked->done);
  renewals_.erase(asked);
  done(*ttl);
}

// Retries the renewals that wait for a leader, or for the revoke of an expired lease.
void LeaseCoordinator::respond_to_renewals() {
  if (renewals_.empty() || !is_awake_) return;
  for (auto& each : std::exchange(renewals_, {})) {
    if (each.deadline_tick <= core_.ticks.now()) {
      each.done(etcd_error::kTimedOut());
    } else {
      renew(std::move(each));  // waits again if nothing has changed; its deadline stays
    }
  }
}

// ---- TTL lookups

void LeaseCoordinator::look_up(LeaseId id, LeaseFound done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  look_up({id, core_.ticks.deadline(), std::move(done)});
}

// A staged write may have changed some of the lease's keys. Then the lookup waits for its end.
void LeaseCoordinator::look_up(LookUp asked) {
  if (core_.state.store().is_writing()) {
    return core_.reads.between_writes(
        [this, asked = std::move(asked)]() mutable { look_up(asked.id, std::move(asked.done)); });
  }
  if (expiry().is_primary()) {
    const auto remaining = expiry().remaining(asked.id, core_.clock.now());
    if (!remaining) return confirm_with_read_index(std::move(asked));
    return asked.done(view(asked.id, remaining));
  }
  const MemberId leader = core_.consensus.node().leader();
  if (asked.question == RequestId{} && leader != MemberId{} && leader != core_.config.id) {
    asked.question = core_.ids.next();
    peers_.look_up_lease(leader, asked.id,
                         [this, question = asked.question](const Result<LeaseView>& lease) {
                           leader_found(question, lease);
                         });
  }
  look_ups_.push_back(std::move(asked));
}

// As for renewals, a lease counts as gone only after a read index is confirmed.
void LeaseCoordinator::confirm_with_read_index(LookUp unknown) {
  core_.reads.confirm([this, unknown = std::move(unknown)](const Status& status) mutable {
    if (!status) return unknown.done(status.error());
    if (!expiry().is_primary() || core_.state.store().is_writing()) {
      return look_up(std::move(unknown));
    }
    unknown.done(view(unknown.id, expiry().remaining(unknown.id, core_.clock.now())));
  });
}

void LeaseCoordinator::leader_found(RequestId question, const Result<LeaseView>& lease) {
  const auto asked = std::ranges::find(look_ups_, question, &LookUp::question);
  if (asked == look_ups_.end()) return;  // it has timed out
  if (!lease) {
    asked->question = {};  // the next tick asks again
    return;
  }
  LookUp found = std::move(*asked);
  look_ups_.erase(asked);
  if (core_.state.store().is_writing()) return look_up(std::move(found));
  found.done(view(found.id, lease->remaining));
}

void LeaseCoordinator::respond_to_look_ups() {
  if (look_ups_.empty() || !is_awake_) return;
  for (auto& each : std::exchange(look_ups_, {})) {
    if (each.deadline_tick <= core_.ticks.now()) {
      each.done(core_.consensus.node().leader() == MemberId{} ? etcd_error::kNoLeader()
                                                              : etcd_error::kTimedOut());
    } else {
      look_up(std::move(each));
    }
  }
}

// `remaining` comes from the leader. The granted TTL and the keys come from the local lease table.
// etcd raises a short TTL when it applies the grant, each member by its own flags. We store the TTL
// of the entry, so that our members stay equal, and raise it wherever it is used.
LeaseView LeaseCoordinator::view(LeaseId id, std::optional<std::int64_t> remaining) const {
  const auto& lease_table = core_.state.leases().lease_table();
  LeaseView lease{.remaining = remaining};
  if (const auto record = lease_table.find(id)) {
    lease.granted = std::max(record->ttl, core_.config.lease_ttl_min);
  }
  lease.visit_keys = [&lease_table, id](lease::AttachedKeys::Visitor visitor) {
    lease_table.visit_keys(id, visitor);
  };
  return lease;
}

void LeaseCoordinator::stop(const Error& error) {
  for (auto& each : std::exchange(renewals_, {})) each.done(error);
  for (auto& each : std::exchange(look_ups_, {})) each.done(error);
}

}  // namespace quorate::replica
