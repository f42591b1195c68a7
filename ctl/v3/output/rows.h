// Rows that the simple format prints with commas and the table format prints in columns.
#pragma once

#include <string>
#include <vector>

#include "ctl/shell/text/table.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

[[nodiscard]] Table member_table(const pb::MemberListResponse& response);
[[nodiscard]] Table health_table(const std::vector<EndpointHealth>& list);
[[nodiscard]] Table status_table(const std::vector<EndpointStatus>& list);
[[nodiscard]] Table hash_table(const std::vector<EndpointHash>& list);
[[nodiscard]] Table snapshot_table(const SnapshotStatus& status);
[[nodiscard]] Table keys_hash_table(const KeysHash& hash);

}  // namespace quorate::ctl::v3
