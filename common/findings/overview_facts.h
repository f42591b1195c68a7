// Takes the facts for the findings from a member's Overview. Pure.
#pragma once

#include <cstdint>
#include <span>

#include "common/findings/cluster_state.h"

namespace quorate::findings {

// What the member that has sent the Overview says of itself.
void take_overview(const quoratepb::OverviewResponse& overview, MemberState& member);
// What any member may know of another: its connection, its role and its lag.
void take_peer_view(const quoratepb::MemberView& view, MemberState& member);
// The revisions, the counts and the alarms.
void take_store_view(const quoratepb::OverviewResponse& overview, ClusterState& state);

// The cluster as the member that has sent the Overview sees it. `reporters` are the other members
// whose condition it contains, so they run Quorate. Requires: the member lists itself.
[[nodiscard]] ClusterState own_view(const quoratepb::OverviewResponse& overview,
                                    std::span<const std::uint64_t> reporters);

}  // namespace quorate::findings
