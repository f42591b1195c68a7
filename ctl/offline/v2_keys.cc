#include "ctl/offline/v2_keys.h"

#include <utility>

#include "common/boltfile/cursor.h"
#include "server/v2store/namespaces.h"
#include "server/v2store/stored_node.h"

namespace quorate::ctl::offline {

V2Keys::V2Keys(const std::string& path)
    : folder_{std::string{v2store::kKeys} + (path == "/" ? path : path + '/')} {}

bool V2Keys::selects(const std::string& path, const v2store::NodeState& node) const {
  return !node.is_directory && (path + '/').starts_with(folder_);
}

void V2Keys::add(const boltfile::File& snapshot) {
  const auto bucket = snapshot.bucket(v2store::kBucket);
  if (!bucket || !*bucket) return;
  auto cursor = (*bucket)->cursor();
  for (;;) {
    const auto pair = cursor.next();
    if (!pair || !*pair) return;
    if (auto node = v2store::parse_stored_node((*pair)->value)) add(std::move(*node));
  }
}

void V2Keys::add(v2store::NodeChange node) {
  if (!node.state || !selects(node.key, *node.state)) return;
  state_.add(v2store::NodeChange{std::move(node.key), v2store::NodeState{}});  // without the value
}

std::uint64_t V2Keys::count() const {
  std::uint64_t count = 0;
  for (const auto& [path, node] : state_.nodes()) {
    if (selects(path, node)) ++count;
  }
  return count;
}

}  // namespace quorate::ctl::offline
