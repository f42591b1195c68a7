// A member asks another when revisions were made: GET /members/times/FROM. The response:
//
//   {"cluster":"cdf818194e3a8c32","last":9,"spans":[[2,5,1798429336],[6,6,1798429340]]}
//
// A span is three numbers: its first and last revision, and the Unix time.
#pragma once

#include <string>

#include "common/http/message.h"
#include "server/replica/base/peer_port.h"

namespace quorate::peer {

inline constexpr char kTimesPath[] = "/members/times/";

[[nodiscard]] std::string time_page_json(ClusterId cluster, const replica::TimePage& page);
// etcd lacks the route. Its page is empty, and covers all revisions.
[[nodiscard]] Result<replica::TimePage> parse_time_page(const http::Response& response,
                                                        ClusterId cluster);

}  // namespace quorate::peer
