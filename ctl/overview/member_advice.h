// What `status` advises about one member's place in the cluster. Pure.
#pragma once

#include <optional>
#include <string>

#include "ctl/overview/cluster_state.h"
#include "ctl/overview/diagnosis.h"

namespace quorate::ctl::overview {

// Says what a learner waits for, by the rules of server/replica/members/auto_promotion.h.
[[nodiscard]] std::string promotion_advice(const ClusterState& state, const MemberState& learner);

// Nothing unless a peer port of the member is above 65535.
[[nodiscard]] std::optional<Finding> peer_port_finding(const MemberState& member);

}  // namespace quorate::ctl::overview
