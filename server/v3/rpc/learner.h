// A learner refuses nearly all calls, because its data may be stale. Clients then try another
// member.
#pragma once

#include <string_view>

#include "server/v3/rpc/method.h"

namespace quorate::v3 {

// An error if this member is a learner and learners do not serve the call. `message` is the
// request, or empty for a bidirectional stream.
[[nodiscard]] Status check_learner(const Services& services, const Method& method,
                                   const CallContext& context, std::string_view message);

}  // namespace quorate::v3
