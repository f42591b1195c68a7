// Chooses the endpoint for a client's connection, by the rules of SRV records (RFC 2782). Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <vector>

#include "common/rng.h"
#include "common/sys/service_lookup.h"

namespace quorate::tcp_gateway {

// An endpoint is named by its position in the list.
class Balancer {
 public:
  Balancer(std::vector<ServiceHost> endpoints, Rng rng)
      : endpoints_{std::move(endpoints)}, rng_{rng} {}

  // Takes one of the active endpoints with the lowest priority number: by weight, or in turn if
  // they have no weights. If no active endpoint is left, an inactive one is better than none.
  // Returns nothing if all are in `tried`.
  [[nodiscard]] std::optional<std::size_t> pick(const std::set<std::size_t>& tried);

  // Both return true if the state has changed.
  bool deactivate(std::size_t endpoint) { return inactive_.insert(endpoint).second; }
  bool activate(std::size_t endpoint) { return inactive_.erase(endpoint) > 0; }
  [[nodiscard]] const std::set<std::size_t>& inactive() const { return inactive_; }

 private:
  [[nodiscard]] std::vector<std::size_t> best(const std::set<std::size_t>& tried) const;

  std::vector<ServiceHost> endpoints_;
  Rng rng_;
  std::set<std::size_t> inactive_;
  std::size_t turn_ = 0;
};

}  // namespace quorate::tcp_gateway
