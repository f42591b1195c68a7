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

// A new member has no streams until it has its snapshot, so only probes and the leader's posts show
// who can dial it. Probes are seconds apart. The leader gives up on its own dials later than a
// follower does, or it would hand over whenever a new member starts or exits.
bool dials_new_member(const peer::Transport::PeerState& peer, bool leads) {
  const bool do_posts_arrive = peer.active_since && !peer.has_incoming_connection;
  return peer.round_trip || (leads && (do_posts_arrive || !peer.do_dials_fail));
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

void LeaderStepDown::look_at_links() {
  const raft::Node& node = replica_.node();
  const raft::ConfState& conf = node.conf_state();
  const membership::LinkReport own = link_report();
  const auto step = links_.tick({node.leader(),
                                 {conf.voters.begin(), conf.voters.end()},
                                 {conf.learners.begin(), conf.learners.end()},
                                 {{own.id, own}}},
                                node.term(), peers_.heir(), clock_.now());
  if (step.asks) {
    for (const MemberId member : own.dials) ask_for_links(member);
  }
  if (step.successor == MemberId{}) return;
  log_.warn(
      "a voter cannot dial the leader, or the leader cannot dial a member; "
      "transferring leadership",
      {{"leader", to_hex(node.leader())}, {"transferee", to_hex(step.successor)}});
  if (node.role() == raft::Role::leader) return transfer_to(step.successor);
  replica_.leader_transfer().ask_to_move_to(step.successor);
}

void LeaderStepDown::ask_for_links(MemberId member) {
  peers_.transport().ask_links(member, [this, member](std::string_view response) {
    auto report = membership::LinkReport::from_json(response);
    // A stale DNS record may lead to another member.
    if (report && report->id == member) links_.heard(*std::move(report));
  });
}

membership::LinkReport LeaderStepDown::link_report() const {
  membership::LinkReport report{replica_.config().id, can_lead()};
  const auto progress = replica_.node().progress();
  const bool leads = replica_.node().role() == raft::Role::leader;
  for (const auto& peer : peers_.transport().peers()) {
    const membership::Member* const member = replica_.state().members().find(peer.id);
    const bool is_new = member != nullptr && member->name.empty();
    const bool dials = peer.has_outgoing_connection ? !peer.do_dials_fail
                                                    : is_new && dials_new_member(peer, leads);
    if (dials) report.dials.insert(peer.id);
    if (peer.has_incoming_connection) report.dialed_by.insert(peer.id);
    const auto known = std::ranges::find(progress, peer.id, &raft::Node::PeerProgress::id);
    if (known != progress.end() && known->state != raft::ProgressState::replicate &&
        (is_new || dials || peer.has_incoming_connection)) {
      report.waiting.insert(peer.id);
    }
  }
  return report;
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
