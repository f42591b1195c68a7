#include "server/datadir/snapshot/unversioned_state.h"

#include "server/datadir/snapshot/backend_filler.h"

namespace quorate::datadir {

void UnversionedState::add(replica::BucketChange change) {
  std::pair key{change.bucket, std::move(change.key)};
  if (change.value) {
    pairs_.insert_or_assign(std::move(key), std::move(*change.value));
  } else {
    pairs_.erase(key);
  }
}

void UnversionedState::add(v2store::NodeChange node) {
  if (node.state) {
    nodes_.insert_or_assign(std::move(node.key), std::move(*node.state));
    return;
  }
  nodes_.erase(node.key);
  // The deletion of a directory includes its content. '0' is the character after '/'.
  nodes_.erase(nodes_.upper_bound(node.key + '/'), nodes_.lower_bound(node.key + '0'));
}

void UnversionedState::write_to(BackendFiller& backend) const {
  for (const auto& [key, value] : pairs_) backend.add({key.first, key.second, value});
  if (!v2_index_) return;
  backend.set_v2_index(*v2_index_);
  // The backend saves the index only together with a change. This deletion finds nothing.
  if (nodes_.empty()) backend.add(v2store::NodeChange{.key = "/"});
  for (const auto& [path, state] : nodes_) backend.add(v2store::NodeChange{path, state});
}

}  // namespace quorate::datadir
