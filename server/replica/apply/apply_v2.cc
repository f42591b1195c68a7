// The v2 store as replicated state, and the cluster's own nodes in it.
#include <utility>

#include "common/ensure.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/apply/state_machine.h"

namespace quorate::replica {

Result<Applied> StateMachine::run(const Work& work, const V2CommandPtr& request) {
  const auto published = published_by(*request);
  if (!published) return applied(v2_store_.apply(*request));
  if (const auto* const member = std::get_if<PublishedMember>(&*published)) {
    return run(work, member->request, member->command_level);
  }
  return run(work, std::get<membershippb::ClusterVersionSetRequest>(*published));
}

// Adds the members and the cluster version to the v2 store if they are missing. They are missing if
// an older version wrote the backend, or if it came from a snapshot.
void StateMachine::complete_v2_store() {
  if (v2_store_.tree().find("/0/members") != nullptr) return;
  for (const auto& member : members_.list()) {
    enter({added_key(member)});
    if (!member.name.empty()) enter({published_key(member)});
  }
  if (!cluster_version_.empty()) enter({version_key(cluster_version_)});
}

void StateMachine::enter(std::vector<v2store::Command> commands) {
  for (const auto& command : commands) (void)v2_store_.apply(command);
}

}  // namespace quorate::replica
