// Chooses the member to start with --force-new-cluster after the quorum is lost.
#pragma once

#include <optional>
#include <string>

#include "ctl/overview/cluster_state.h"

namespace quorate::ctl::overview {

struct Survivor {
  std::optional<std::string> name{};  // nothing: the evidence is not enough
  std::string advice{};               // empty, or begins with a space
};

// Requires: a member responds.
[[nodiscard]] Survivor survivor_of(const ClusterState& state);

}  // namespace quorate::ctl::overview
