// GET /members/position: how far a member has come. etcd responds with 404.
//
//   {"cluster_id":1,"member_id":2,"applied_index":9,"revision":4,"compact_revision":-1,
//    "has_first_entry":true,"is_serving":true,"leads_term":2,"last_index":9,
//    "quota_bytes":2147483648,"data_bytes":4096}
#pragma once

#include <string>

#include "common/http/message.h"
#include "server/peer/wire/peer_headers.h"
#include "server/replica/base/peer_port.h"

namespace quorate::peer {

inline constexpr const char* kHashPath = "/members/hashkv";
inline constexpr const char* kSumPath = "/members/sum";
inline constexpr const char* kPositionPath = "/members/position";

[[nodiscard]] std::string position_json(const Identity& me, const replica::Position& position);

// An error unless the response comes from this member of this cluster.
[[nodiscard]] Result<replica::Position> parse_position(const http::Response& response,
                                                       ClusterId cluster, MemberId member);

}  // namespace quorate::peer
