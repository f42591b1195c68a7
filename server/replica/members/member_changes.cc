#include "server/replica/members/member_changes.h"

#include <utility>

#include "proto/raft.pb.h"
#include "server/membership/ids.h"
#include "server/membership/member_json.h"
#include "server/membership/reconfiguration.h"
#include "server/replica/base/errors.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"
#include "server/replica/members/auto_promotion.h"
#include "server/replica/members/change_gate.h"
#include "server/replica/members/voter_check.h"
#include "server/replica/propose/dialect.h"

namespace quorate::replica {
namespace {

// The most changes that may be pending. Each one waits for the one before.
constexpr std::size_t kChangesMax = 100;

raftpb::ConfChange make_change(raftpb::ConfChangeType type,
                               const membership::MemberChange& change) {
  raftpb::ConfChange out;
  out.set_type(type);
  out.set_node_id(change.member.id.value());
  out.set_context(membership::to_json(change));
  return out;
}

// A change rests on checks that held under one leader. If that leader loses the change, `again`
// makes the checks anew.
template <class Again>
MemberChanges::Done again_if_lost(MemberChanges::Done done, Again again) {
  return [done = std::move(done),
          again = std::move(again)](Result<std::vector<membership::Member>> changed) mutable {
    if (changed || changed.error() != etcd_error::kLeaderChanged()) return done(std::move(changed));
    again(std::move(done));
  };
}

}  // namespace

MemberChanges::MemberChanges(const Core& core, PeerPort& peers)
    : core_{core},
      peers_{peers},
      voter_check_{std::make_unique<VoterCheck>(core, peers)},
      gate_{std::make_unique<ChangeGate>(core, *voter_check_, *this)},
      auto_promotion_{std::make_unique<AutoPromotion>(core, peers, *this)} {}

MemberChanges::~MemberChanges() = default;

void MemberChanges::add(const std::vector<Url>& peer_urls, membership::MemberKind kind, Done done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  const Proposer::Call call{core_.proposer};
  membership::Member member;
  member.id = membership::added_member_id(peer_urls, core_.clock.wall());
  member.peer_urls = url_texts(peer_urls);
  member.is_learner = kind != membership::MemberKind::voter;
  member.auto_promote = kind == membership::MemberKind::auto_promoted_learner;
  // A learner has no vote, so it cannot cost the quorum.
  if (member.is_learner) {
    const std::size_t limit = learner_limit(core_.state, core_.config.learners_max);
    // Clients compare the text of a refusal with etcd's, so only the server log can say more.
    if (limit < core_.config.learners_max) {
      core_.log.warn(
          "etcd before 3.6 would refuse a second learner; migrate all members, and first run "
          "`quoratectl migrate finish`");
    }
    const membership::MemberChange change{member, false, limit};
    return propose(call.id(), make_change(raftpb::ConfChangeAddLearnerNode, change),
                   std::move(done));
  }
  add_voter(call.id(), member, std::move(done));
}

void MemberChanges::add_voter(RequestId call, const membership::Member& member, Done done) {
  done = again_if_lost(std::move(done), [this, call, member](Done waiting) {
    add_voter(call, member, std::move(waiting));
  });
  propose_if_safe(call, make_change(raftpb::ConfChangeAddNode, {member, false}), std::move(done));
}

void MemberChanges::remove(MemberId id, Done done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  const Proposer::Call call{core_.proposer};
  remove(call.id(), id, std::move(done));
}

void MemberChanges::remove(RequestId call, MemberId id, Done done) {
  raftpb::ConfChange change;
  change.set_type(raftpb::ConfChangeRemoveNode);
  change.set_node_id(id.value());
  done = again_if_lost(std::move(done),
                       [this, call, id](Done waiting) { remove(call, id, std::move(waiting)); });
  propose_if_safe(call, change, std::move(done));
}

void MemberChanges::update(MemberId id, std::vector<std::string> peer_urls, Done done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  const Proposer::Call call{core_.proposer};
  membership::Member member;
  member.id = id;
  member.peer_urls = std::move(peer_urls);
  // is_learner is set when the proposal leaves: see member_update.h.
  propose(call.id(), make_change(raftpb::ConfChangeUpdateNode, {member, false}), std::move(done));
}

void MemberChanges::promote(MemberId id, Done done) {
  core_.thread.check();
  if (core_.lifecycle.is_stopped()) return done(etcd_error::kStopped());
  const Proposer::Call call{core_.proposer};
  if (core_.consensus.node().role() != raft::Role::leader) {
    return ask_leader_to_promote(id, std::move(done));
  }
  done = [&counters = core_.state.counters(),
          done = std::move(done)](Result<std::vector<membership::Member>> all) mutable {
    ++(all ? counters.promotions : counters.failed_promotions[all.error().message]);
    done(std::move(all));
  };
  if (const Status status = check_in_sync(id); !status) return done(status.error());
  membership::Member member;
  member.id = id;
  propose_if_safe(call.id(), make_change(raftpb::ConfChangeAddNode, {member, true}),
                  std::move(done));
}

// Only the leader knows how much of the log a learner has.
void MemberChanges::ask_leader_to_promote(MemberId id, Done done) {
  const MemberId leader = core_.consensus.node().leader();
  if (leader == MemberId{}) return done(etcd_error::kNoLeader());
  const RequestId question = core_.ids.next();
  pending_.add(question, question, std::move(done), core_.ticks.deadline());
  peers_.promote_member(leader, id, [this, question](Result<std::vector<membership::Member>> all) {
    if (auto waiting = pending_.take(question)) waiting(std::move(all));
  });
}

Status MemberChanges::check_in_sync(MemberId id) const {
  const raft::Node& node = core_.consensus.node();
  Index own;
  std::optional<Index> learner;
  for (const auto& peer : node.progress()) {
    if (peer.id == core_.config.id) own = peer.match;
    if (peer.id == id) learner = peer.match;
  }
  if (!learner) return {};
  return membership::is_in_sync(*learner, own);
}

// The leader checks again, unless it is an etcd. This check also works without a leader.
void MemberChanges::propose_if_safe(RequestId call, const raftpb::ConfChange& change, Done done) {
  if (pending_.size() >= kChangesMax) return done(etcd_error::kTooManyRequests());
  pending_.add(call, call, std::move(done), core_.ticks.deadline());
  voter_check_->begin(change, VoterCheck::Needed::all, [this, call, change](const Status& status) {
    Done waiting = pending_.take(call);
    if (!waiting) return;
    if (!status) return waiting(status.error());
    propose(call, change, std::move(waiting), Repeat::never);
  });
}

void MemberChanges::propose(RequestId call, raftpb::ConfChange change, Done done, Repeat repeat) {
  if (pending_.size() >= kChangesMax) return done(etcd_error::kTooManyRequests());
  const RequestId id = core_.ids.next();
  change.set_id(id.value());
  core_.proposer.propose_change(id, change.SerializeAsString(), repeat);
  pending_.add(id, call, std::move(done), core_.ticks.deadline());
}

RequestId MemberChanges::withdraw(RequestId call) {
  respond(call, withdrawn());
  return pending_.step_of(call);
}

void MemberChanges::respond(RequestId id, const Status& status) {
  auto done = pending_.take(id);
  if (!done) return;
  if (!status) return done(status.error());
  done(members().list());
}

void MemberChanges::submit(SharedBytes change, const ChangeOrigin& origin) {
  gate_->add(std::move(change), origin);
}

void MemberChanges::end_turn() {
  gate_->end_turn();
}

void MemberChanges::tick() {
  contacts_.tick();
  voter_check_->tick();
  pending_.expire(core_.ticks.now(), etcd_error::kTimedOut());
  auto_promotion_->tick();
}

}  // namespace quorate::replica
