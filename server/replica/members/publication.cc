#include "server/replica/members/publication.h"

#include <algorithm>
#include <utility>

#include "common/text/hex.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"

namespace quorate::replica {

void Publication::end_turn() {
  if (!is_started_ || is_asked_) return;
  if (std::exchange(looked_at_tick_, core_.ticks.now()) != core_.ticks.now()) look_at_members();
  if (!is_due_ || core_.consensus.node().leader() == MemberId{}) return;
  const Config& config = core_.config;
  const auto* const known = core_.state.members().find(config.id);
  if (known == nullptr) return;  // the entry that adds this member is not applied yet
  is_due_ = false;
  is_asked_ = true;
  without_level_ = core_.state.members().without_level();
  std::erase(without_level_, config.id);
  membership::Member member = *known;
  member.name = config.name;
  member.client_urls = config.client_urls;
  member.command_level = membership::kCommandLevel;
  member.is_read_replica = config.is_read_replica;
  core_.proposer.publish(
      publication(member),
      [this](const Command&, const Result<Applied>& result) { published(result); }, Repeat::freely);
}

void Publication::look_at_members() {
  const auto before = std::exchange(without_level_, core_.state.members().without_level());
  if (!std::ranges::includes(without_level_, before)) is_due_ = true;
  // A snapshot has dropped this member's own level.
  if (std::ranges::binary_search(without_level_, core_.config.id)) is_due_ = true;
  if (core_.config.is_read_replica && !is_under_way()) look_at_own_mark();
}

void Publication::look_at_own_mark() {
  const auto* const self = core_.state.members().find(core_.config.id);
  if (self == nullptr || self->is_read_replica) return;
  if (self->is_learner) {
    is_due_ = true;  // a snapshot has dropped the mark
  } else if (!std::exchange(has_warned_of_vote_, true)) {
    core_.log.warn(
        "this member votes, although it has --read-replica; remove the flag, or it comes back "
        "without a vote after the loss of its disk");
  }
}

void Publication::published(const Result<Applied>& result) {
  is_asked_ = false;
  if (!result) {
    core_.log.warn("failed to publish local member to cluster through raft",
                   {{"error", result.error().message}});
    is_due_ = true;  // the next turn tries again
    return;
  }
  core_.log.info(
      "published local member to cluster through raft",
      {{"local-member-id", to_hex(core_.config.id)}, {"cluster-id", core_.config.cluster.value()}});
  // In a larger cluster, the leader must first ask the other members for their versions.
  const bool is_alone = core_.state.members().size() == 1;
  if (is_alone && core_.state.cluster_version().empty()) return set_version();
  become_ready();
}

void Publication::set_version() {
  core_.proposer.publish(
      version_key(core_.config.api_version),
      [this](const Command&, const Result<Applied>&) { become_ready(); }, Repeat::if_lost);
}

void Publication::become_ready() {
  if (ready_) std::exchange(ready_, nullptr)();
}

}  // namespace quorate::replica
