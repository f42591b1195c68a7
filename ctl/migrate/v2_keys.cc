#include "ctl/migrate/v2_keys.h"

#include <algorithm>
#include <utility>

namespace quorate::ctl::migrate {
namespace {

// `ttl` is the shortest TTL of the directories above the node; 0 = none of them expires.
void add(v2::Node node, std::int64_t ttl, std::vector<FlatKey>& keys) {
  if (!node.expiration.empty()) {
    if (node.ttl <= 0) return;  // expired, though the server has not removed it yet
    ttl = ttl == 0 ? node.ttl : std::min(ttl, node.ttl);
  }
  if (!node.is_directory) keys.push_back({std::move(node.key), std::move(node.value), ttl});
  if (!node.children) return;
  for (v2::Node& child : *node.children) add(std::move(child), ttl, keys);
}

}  // namespace

std::vector<FlatKey> flatten(v2::Node node) {
  std::vector<FlatKey> keys;
  add(std::move(node), 0, keys);
  return keys;
}

}  // namespace quorate::ctl::migrate
