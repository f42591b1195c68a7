#include "server/wiring/tasks/leader_step_down.h"

#include <algorithm>

#include "common/lag.h"
#include "common/text/hex.h"

namespace quorate {
namespace {

// The least time between transfers, so that leadership does not circle if all disks are bad.
constexpr std::chrono::minutes kPause{1};
// Members that stop together may hand the leadership back and forth.
constexpr int kTransfersBeforeStopMax = 2;
// A former leader stays this long before it stops. It still has to pass on the proposals that
// followers forwarded during the transfer, or before they had heard of the new leader.
constexpr std::chrono::milliseconds kForwardingTime{300};

bool is_voter_in(const raft::Node& node, MemberId id) {
  return std::ranges::count(node.conf_state().voters, id) > 0;
}

}  // namespace

bool LeaderStepDown::before_stop() {
  unfit_until_ = clock_.now() + kPause;
  if (timeout_.is_armed()) {
    const MemberId leader = replica_.raft_status().leader;
    if (leader == MemberId{} || leader == replica_.config().id) return false;
    timeout_.disarm();
    forwards_until_ = clock_.now() + kForwardingTime;
  }
  const MemberId heir = peers_.heir();
  if (heir == MemberId{} || transfers_before_stop_ == kTransfersBeforeStopMax) {
    return clock_.now() >= forwards_until_;
  }
  ++transfers_before_stop_;
  // A transfer that has failed is not repeated.
  timers_.arm(timeout_, election_timeout_,
              [this] { transfers_before_stop_ = kTransfersBeforeStopMax; });
  replica_.leader_transfer().move_to(heir, [](const Status&) {});
  return false;
}

void LeaderStepDown::look_at_disk(std::chrono::nanoseconds log_waits, bool is_full) {
  const bool stalls = log_waits > 2 * election_timeout_;
  if (stalls) return give_way("WAL fsync has stalled; transferring leadership", log_waits);
  if (!is_full) return;
  give_way("the disk of the data directory is nearly full; transferring leadership", log_waits);
}

void LeaderStepDown::backend_is_corrupt() {
  give_way("the backend is corrupt; transferring leadership", {});
}

void LeaderStepDown::look_at_links(const peer::Transport& transport) {
  const raft::Node& node = replica_.node();
  membership::UndialableLeader::Facts facts{node.leader(), node.term(), can_lead()};
  for (const auto& peer : transport.peers()) {
    if (!is_voter_in(node, peer.id)) continue;
    facts.voters.push_back(
        {peer.id, peer.has_outgoing_connection, peer.has_incoming_connection, peer.do_dials_fail});
  }
  if (!undialable_.must_move(facts, clock_.now())) return;
  if (node.role() != raft::Role::leader) {
    log_.warn("this member cannot dial the leader; asking for a leadership transfer",
              {{"remote-peer-id", to_hex(facts.leader)}});
    replica_.leader_transfer().ask_for_leadership();
  } else if (const MemberId heir = peers_.heir(); heir != MemberId{}) {
    log_.warn("no voter can dial this member; transferring leadership",
              {{"transferee", to_hex(heir)}});
    transfer_to(heir);
  }
}

bool LeaderStepDown::can_lead() const {
  const replica::Position position = replica_.position();
  return is_voter_in(replica_.node(), replica_.config().id) && clock_.now() >= unfit_until_ &&
         position.is_serving && !replica_.is_installing_snapshot() &&
         position.applied.value() + kLagEntriesMax >= position.last.value();
}

void LeaderStepDown::give_way(const char* message, std::chrono::nanoseconds log_waits) {
  unfit_until_ = clock_.now() + kPause;
  if (last_transfer_ && clock_.now() - *last_transfer_ < kPause) return;
  const MemberId heir = peers_.heir();
  if (heir == MemberId{}) return;
  last_transfer_ = clock_.now();
  log_.warn(message, {{"log-waits", log_waits}, {"transferee", to_hex(heir)}});
  transfer_to(heir);
}

void LeaderStepDown::transfer_to(MemberId heir) {
  replica_.leader_transfer().move_to(heir, [log = log_](const Status& moved) {
    if (!moved) log.warn("leadership transfer failed", {{"error", moved.error().message}});
  });
}

}  // namespace quorate
