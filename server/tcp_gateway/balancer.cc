#include "server/tcp_gateway/balancer.h"

#include <utility>

namespace quorate::tcp_gateway {

std::vector<std::size_t> Balancer::best(const std::set<std::size_t>& tried) const {
  const auto rank = [this](std::size_t each) {
    return std::pair{inactive_.contains(each), endpoints_[each].priority};
  };
  std::vector<std::size_t> found;
  for (std::size_t each = 0; each < endpoints_.size(); ++each) {
    if (tried.contains(each)) continue;
    if (!found.empty() && rank(each) < rank(found[0])) found.clear();
    if (found.empty() || rank(each) == rank(found[0])) found.push_back(each);
  }
  return found;
}

std::optional<std::size_t> Balancer::pick(const std::set<std::size_t>& tried) {
  const std::vector<std::size_t> candidates = best(tried);
  if (candidates.empty()) return std::nullopt;
  std::vector<std::size_t> unweighted;
  std::uint64_t total = 0;
  for (const std::size_t each : candidates) {
    total += endpoints_[each].weight;
    if (endpoints_[each].weight == 0) unweighted.push_back(each);
  }
  // Beside others, the endpoints of weight 0 get "a very small chance": one in 100, as in etcd.
  if (total == 0 || (!unweighted.empty() && rng_.chance(1, 100))) {
    return unweighted[turn_++ % unweighted.size()];
  }
  std::uint64_t lot = rng_.below(total);
  auto chosen = candidates.begin();
  while (lot >= endpoints_[*chosen].weight) lot -= endpoints_[*chosen++].weight;
  return *chosen;
}

}  // namespace quorate::tcp_gateway
