// Finds out which voters can dial each other (common/health.h).
//
// The evidence on whether a can dial b, the best first:
//
//   a has just sent a request to b      Quorate, in an Overview with ask_members
//   a or b reports a's stream to b      the same Overview of any member
//   a counts b as an active peer        etcd_network_active_peers, of any server
//
// The last two may be five seconds old.
#pragma once

#include <vector>

#include "common/findings/cluster_state.h"

namespace quorate::ctl::overview {

class Visit;
using findings::MemberState;

// Sets `dials` of the voters. For a voter that does not respond, a fresh poll also sets
// `is_connected`, `is_vouched_for` and `is_unfit`. `visits` has one for each member that responds.
void add_links(const std::vector<const Visit*>& visits, std::vector<MemberState>& members);

}  // namespace quorate::ctl::overview
