#include "server/replica/members/voter_check.h"

#include <string>
#include <utility>
#include <vector>

#include "common/text/hex.h"
#include "proto/raft.pb.h"
#include "server/membership/member_json.h"
#include "server/membership/reconfiguration.h"
#include "server/replica/base/errors.h"

namespace quorate::replica {

void VoterCheck::begin(const raftpb::ConfChange& change, Needed needed, Done done) {
  if (!core_.config.strict_reconfig_check) return done(Status{});
  const MemberId id{change.node_id()};
  if (change.type() == raftpb::ConfChangeRemoveNode) return check_removal(id, std::move(done));
  if (change.type() != raftpb::ConfChangeAddNode) return done(Status{});
  const auto context = membership::parse_member(change.context());
  if (context && context->is_promotion) return check_promotion(id, std::move(done));
  check_addition(id, needed, std::move(done));
}

// An unknown member is refused when the change is applied.
void VoterCheck::check_removal(MemberId id, Done done) {
  const Status status = membership::may_remove(members(), id);
  const auto* const known = members().find(id);
  if (!status || known == nullptr || known->is_learner) return done(status);
  const auto is_safe = [this, id](const RollCall::Present& present) {
    return membership::has_quorum_without(members(), id, present);
  };
  call_roll(is_safe, id, std::move(done));
}

// Anything but a learner is refused when the change is applied.
void VoterCheck::check_promotion(MemberId id, Done done) {
  const Status status = membership::may_promote(members());
  const auto* const known = members().find(id);
  if (!status || known == nullptr || !known->is_learner) return done(status);
  const auto is_safe = [this, id](const RollCall::Present& present) {
    return membership::has_quorum_with(members(), id, present);
  };
  call_roll(is_safe, std::nullopt, std::move(done));
}

void VoterCheck::check_addition(MemberId id, Needed needed, Done done) {
  const Status status = needed == Needed::all ? membership::may_add_voter(members()) : Status{};
  if (!status) return done(status);
  const auto is_safe = [this, id, needed](const RollCall::Present& present) {
    return membership::has_all_voters(members(), present) ||
           (needed != Needed::all && membership::has_quorum_with(members(), id, present));
  };
  call_roll(is_safe, std::nullopt, std::move(done));
}

void VoterCheck::call_roll(RollCall::IsEnough is_safe, std::optional<MemberId> removed, Done done) {
  std::vector<MemberId> all;
  for (const auto& member : members().list()) all.push_back(member.id);
  auto decide = [this, is_safe, removed, done = std::move(done)](const auto& present) mutable {
    // Removing a member that does not respond cannot cost the quorum.
    const bool removes_absent = removed && !present.contains(*removed);
    if (removes_absent || is_safe(present)) return done(Status{});
    log_refusal(present);
    done(etcd_error::kUnhealthy());
  };
  roll_call_.begin(all, std::move(is_safe), std::move(decide));
}

// Clients compare the error's text with etcd's, so only the server log can say more.
void VoterCheck::log_refusal(const RollCall::Present& present) const {
  std::vector<std::string> absent;
  for (const auto& member : members().list()) {
    if (!present.contains(member.id)) absent.push_back(to_hex(member.id));
  }
  core_.log.warn(
      "rejected a membership change that could cause loss of quorum; first start or remove the "
      "members that do not respond",
      {{"not-responding", absent}});
}

}  // namespace quorate::replica
