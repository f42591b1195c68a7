// etcdserverpb.Watch.
#pragma once

#include <memory>

#include "server/v3/rpc/call.h"

namespace quorate::v3 {

struct Services;

[[nodiscard]] std::unique_ptr<StreamHandler> open_watch(Services& services, const CallPtr& call);

}  // namespace quorate::v3
