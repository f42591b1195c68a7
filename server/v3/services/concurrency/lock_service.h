// v3lockpb.Lock.
#pragma once

#include <string_view>

#include "server/v3/rpc/call.h"

namespace quorate::v3 {

struct Services;

void lock_lock(Services& services, const CallPtr& call, std::string_view message);
void lock_unlock(Services& services, const CallPtr& call, std::string_view message);

}  // namespace quorate::v3
