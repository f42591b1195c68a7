// What a member without a vote leaves to the others: nearly everything, since what it knows may be
// old. Clients go on to another member then.
#pragma once

#include <string_view>

#include "server/v3/rpc/method.h"

namespace quorate::v3 {

// An error when this member is a learner and the call is not for one. `message`: what was asked;
// empty for streams both ways.
[[nodiscard]] Status check_learner(const Services& services, const Method& method,
                                   const CallContext& context, std::string_view message);

}  // namespace quorate::v3
