// Finds the members through the endpoints, and asks them all at the same time.
#pragma once

#include "ctl/overview/cluster_state.h"
#include "ctl/shell/failure.h"

namespace quorate::ctl::v3 {
class Context;
}

namespace quorate::ctl::overview {

// Needs no quorum. Fails only for wrong flags and for a login that the server refuses. Blocking.
Outcome<ClusterState> gather(v3::Context& context, Detail detail);

}  // namespace quorate::ctl::overview
