// A node as it stands in snapshots, in a bucket of its own: "v2", number -> node. etcd has no such
// bucket; it keeps one that it does not know, and passes it over.
//
//   0        the root, whose modified index is that of the last event
//   1, 2..   all nodes below /1 and /2 in the order of their paths; what is below /0 is the
//            cluster's, and a restored one has other members
//
// A number has 8 bytes, the largest first. A node is a protobuf message: 1 path, 2 value (a
// file's), 3 created index, 4 modified index, 5 end of its TTL in nanoseconds since 1970.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "server/v2/store/changes.h"

namespace quorate::v2store {

inline constexpr std::string_view kBucket = "v2";

void append_stored_key(std::uint64_t number, std::string& out);
void append_stored_node(std::string_view path, const NodeState& state, std::string& out);
[[nodiscard]] Result<NodeChange> parse_stored_node(std::string_view bytes);

}  // namespace quorate::v2store
