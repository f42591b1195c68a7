// etcdserverpb.KV.
#pragma once

#include <string_view>

#include "proto/rpc.pb.h"
#include "server/replica/read/range_read.h"
#include "server/v3/rpc/call.h"

namespace quorate::v3 {

struct Services;

// Moves the keys out of the request.
[[nodiscard]] replica::RangeQuery query_of(etcdserverpb::RangeRequest& request);

void kv_range(Services& services, const CallPtr& call, std::string_view message);
void kv_range_stream(Services& services, const CallPtr& call, std::string_view message);
void kv_put(Services& services, const CallPtr& call, std::string_view message);
void kv_delete_range(Services& services, const CallPtr& call, std::string_view message);
void kv_txn(Services& services, const CallPtr& call, std::string_view message);
void kv_compact(Services& services, const CallPtr& call, std::string_view message);

}  // namespace quorate::v3
