#include "server/replica/members/publication.h"

#include <utility>

#include "common/text/hex.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/consensus.h"
#include "server/replica/propose/proposer.h"

namespace quorate::replica {

// Publishes with a v2 request, because members of etcd before 3.5 crash on the newer request.
void Publication::end_turn() {
  if (!ready_ || is_asked_ || core_.consensus.node().leader() == MemberId{}) return;
  const Config& config = core_.config;
  const auto* const known = core_.state.members().find(config.id);
  if (known == nullptr) return;  // the entry that adds this member is not applied yet
  is_asked_ = true;
  membership::Member member = *known;
  member.name = config.name;
  member.client_urls = config.client_urls;
  core_.proposer.publish(
      published_key(member),
      [this](const Command&, const Result<Applied>& result) { published(result); });
}

void Publication::published(const Result<Applied>& result) {
  if (!result) {
    core_.log.warn("failed to publish local member to cluster through raft",
                   {{"error", result.error().message}});
    is_asked_ = false;  // the next turn tries again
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
  core_.proposer.publish(version_key(core_.config.api_version),
                         [this](const Command&, const Result<Applied>&) { become_ready(); });
}

void Publication::become_ready() {
  if (ready_) std::exchange(ready_, nullptr)();
}

}  // namespace quorate::replica
