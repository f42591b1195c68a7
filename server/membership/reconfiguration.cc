#include "server/membership/reconfiguration.h"

#include "common/etcd_error.h"

namespace quorate::membership {
namespace {

struct Voters {
  std::size_t all = 0;
  std::size_t started = 0;

  [[nodiscard]] bool has_quorum() const { return started >= all / 2 + 1; }
};

// Counts the voters as they would be without `id`.
Voters voters_without(const Members& members, MemberId id) {
  Voters voters;
  for (const Member& member : members.list()) {
    if (member.is_learner || member.id == id) continue;
    ++voters.all;
    if (!member.name.empty()) ++voters.started;
  }
  return voters;
}

// The same, but only the members that are present count as started.
Voters voters_without(const Members& members, MemberId id, const std::set<MemberId>& present) {
  Voters voters;
  for (const Member& member : members.list()) {
    if (member.is_learner || member.id == id) continue;
    ++voters.all;
    voters.started += present.count(member.id);
  }
  return voters;
}

Status need_quorum(const Voters& voters) {
  if (voters.has_quorum()) return {};
  return etcd_error::kNotEnoughStarted();
}

}  // namespace

Status may_add_voter(const Members& members) {
  Voters voters = voters_without(members, MemberId{});
  // A single member can only grow by losing its quorum for a while.
  if (voters.all == 1 && voters.started == 1) return {};
  ++voters.all;
  return need_quorum(voters);
}

Status may_remove(const Members& members, MemberId id) {
  const Member* member = members.find(id);
  if (member != nullptr && member->is_learner) return {};
  return need_quorum(voters_without(members, id));
}

Status may_promote(const Members& members) {
  Voters voters = voters_without(members, MemberId{});
  ++voters.all;
  ++voters.started;
  return need_quorum(voters);
}

bool has_all_voters(const Members& members, const std::set<MemberId>& present) {
  const Voters voters = voters_without(members, MemberId{}, present);
  return voters.started == voters.all;
}

bool has_quorum_without(const Members& members, MemberId voter, const std::set<MemberId>& present) {
  return voters_without(members, voter, present).has_quorum();
}

bool has_quorum_with(const Members& members, MemberId learner, const std::set<MemberId>& present) {
  Voters voters = voters_without(members, learner, present);
  ++voters.all;
  voters.started += present.count(learner);
  return voters.has_quorum();
}

Status is_in_sync(Index learner, Index leader) {
  // Nine tenths without overflow: indexes have 64 bits.
  const auto tenth = leader.value() / 10;
  const auto rest = leader.value() % 10;
  if (learner.value() >= 9 * tenth + (9 * rest + 9) / 10) return {};
  return etcd_error::kLearnerNotInSync();
}

}  // namespace quorate::membership
