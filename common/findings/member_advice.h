// What `status` advises about one member's place in the cluster. Pure.
#pragma once

#include <string>

#include "common/findings/cluster_state.h"

namespace quorate::findings {

// Says what a learner waits for, by the rules of server/replica/members/auto_promotion.h.
[[nodiscard]] std::string promotion_advice(const ClusterState& state, const MemberState& learner);

// For a leader that the only other running voter cannot dial. The leader then keeps its role,
// because no third voter tells whose fault that is (server/membership/leader_links.h).
[[nodiscard]] std::string undialed_leader_advice(const MemberState& leader,
                                                 const MemberState& follower);

}  // namespace quorate::findings
