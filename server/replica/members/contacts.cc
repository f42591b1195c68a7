#include "server/replica/members/contacts.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "server/replica/core/consensus.h"

namespace quorate::replica {

void Contacts::tick() {
  const raft::Node& node = core_.consensus.node();
  const bool suspects =
      node.suspects_leader() && std::ranges::count(node.conf_state().learners, node.id()) > 0;
  suspecting_ticks_ = suspects ? suspecting_ticks_ + 1 : 0;
  if (std::exchange(term_, node.term()) != node.term()) members_.clear();
  if (node.role() != raft::Role::leader) return members_.clear();
  std::erase_if(members_, [&](auto& each) { return core_.state.members().is_removed(each.first); });
  for (const auto* ids : {&node.conf_state().voters, &node.conf_state().learners}) {
    for (const MemberId id : *ids) {
      if (id != core_.config.id) members_.try_emplace(id, Heard{core_.ticks.now()});
    }
  }
}

bool Contacts::misses_quorum() const {
  constexpr std::uint64_t kSilentTicksMax = 2;
  if (members_.empty()) return false;
  const std::vector<MemberId>& voters = core_.consensus.node().conf_state().voters;
  const auto is_silent = [this](MemberId id) {
    const auto found = members_.find(id);
    return found != members_.end() && core_.ticks.now() - found->second.tick > kSilentTicksMax;
  };
  return 2 * std::ranges::count_if(voters, is_silent) >= std::ssize(voters);
}

// The voters get one election timeout to elect a successor, so that clients notice no failover.
MemberId Contacts::leader() const {
  const raft::Node& node = core_.consensus.node();
  const bool is_lost = suspecting_ticks_ >= core_.config.raft.election_ticks;
  return is_lost && node.suspects_leader() ? MemberId{} : node.leader();
}

membership::Contacts Contacts::list() const {
  membership::Contacts all;
  const raft::Node& node = core_.consensus.node();
  if (term_ != node.term()) return all;
  const auto tick = core_.config.election_timeout / core_.config.raft.election_ticks;
  for (const auto& peer : node.progress()) {
    const auto found = members_.find(peer.id);
    if (found == members_.end()) continue;
    const auto ticks = static_cast<std::int64_t>(core_.ticks.now() - found->second.tick);
    all[peer.id] = {tick * ticks, found->second.is_heard, peer.match > Index{}};
  }
  return all;
}

}  // namespace quorate::replica
