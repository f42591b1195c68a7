// Derives the ids of members and clusters in the same way as etcd. So Quorate and etcd members
// agree on the ids, and each can restore the other's backups.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/clock.h"
#include "common/id.h"
#include "common/text/url.h"

namespace quorate::membership {

// A member of a cluster's first configuration: every member works out the same ids from
// --initial-cluster and --initial-cluster-token.
[[nodiscard]] MemberId initial_member_id(std::vector<Url> peer_urls, std::string_view token);

// A member (voter or learner) added at run time. `now` distinguishes it from an earlier member with
// the same URLs, since the id of a removed member is never reused. etcd counts whole seconds here,
// and so refuses a member that is removed and added again within one second.
[[nodiscard]] MemberId added_member_id(std::vector<Url> peer_urls, Clock::Wall now);

// Derives the cluster's id from its first members, in any order. The id never changes afterwards.
[[nodiscard]] ClusterId cluster_id(std::vector<MemberId> initial_members);

}  // namespace quorate::membership
