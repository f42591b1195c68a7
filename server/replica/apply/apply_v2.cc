// The v2 store as replicated state, and the cluster's own nodes in it.
#include <utility>

#include "common/ensure.h"
#include "common/version.h"
#include "server/replica/apply/cluster_keys.h"
#include "server/replica/apply/state_machine.h"
#include "server/v2store/namespaces.h"

namespace quorate::replica {

Result<Applied> StateMachine::run(const Work& work, const V2CommandPtr& request) {
  const auto published = published_by(*request);
  if (!published) return applied(v2_store_.apply(*request));
  if (const auto* const member = std::get_if<PublishedMember>(&*published)) {
    return run(work, member->request, member->extra);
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

// etcd 3.6 and later have no v2 store, so a member that gets its state from one begins to count
// anew. The members must agree on the index before the first key: comparisons depend on it. No key
// is written until the last etcd has left the cluster, or has published itself as Quorate. So at
// both events, members that never had a key move to the log's index, which they share.
void StateMachine::align_v2_index() {
  if (minor_of(cluster_version_) < 6) return;
  const v2store::Tree& tree = v2_store_.tree();
  if (!v2store::as_directory(*tree.find(v2store::kKeys))->children.empty()) return;
  const v2store::History& history = v2_store_.history();
  for (auto index = history.begin(); index < history.next(); index = index.next()) {
    if (history.at(index)->key.starts_with(v2store::kKeys)) return;
  }
  v2_store_.skip_to(v2store::EventIndex{batch_.applied.value()});
}

void StateMachine::enter(std::vector<v2store::Command> commands) {
  for (const auto& command : commands) (void)v2_store_.apply(command);
}

}  // namespace quorate::replica
