// The condition of a member: the part of its Overview that the other members cannot know. Only the
// leader knows the lag of all members. Only a member itself knows its disk, its corruption and its
// streams.
//
// GET /members/condition on the peer port serves it as an OverviewResponse with only those fields,
// the header and the leader. etcd responds with 404.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quoratepb {
class OverviewResponse;
}

namespace quorate::v3 {

[[nodiscard]] quoratepb::OverviewResponse condition_of(const Services& services);

// Adds the results of a poll to this member's condition. Ignores a malformed condition, and one of
// another cluster. Returns the members whose condition it has added.
std::vector<std::uint64_t> merge_poll(const Inspection::Poll& poll,
                                      quoratepb::OverviewResponse& own);

// The disk of the member that has sent this condition. Writable if the member does not report it.
[[nodiscard]] DiskState disk_in(const std::string& condition);
[[nodiscard]] DiskState own_disk(const Services& services);

// Counts this member too, and asks no other. Requires: services.inspection is set.
[[nodiscard]] std::size_t unhealthy_voters(const Services& services);

}  // namespace quorate::v3
