// What `status` advises about one member's place in the cluster. Pure.
#pragma once

#include <string>

#include "ctl/overview/cluster_state.h"

namespace quorate::ctl::overview {

// Says what a learner waits for, by the rules of server/replica/members/auto_promotion.h.
[[nodiscard]] std::string promotion_advice(const ClusterState& state, const MemberState& learner);

}  // namespace quorate::ctl::overview
