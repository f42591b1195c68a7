// Calls with one request and one response.
#pragma once

#include <string>
#include <string_view>

#include "common/callback.h"
#include "common/grpc/channel.h"
#include "common/result.h"

namespace quorate::grpc {

// Calls `responded` from the loop with the response or an error. Destroying the handle cancels the
// call, and `responded` is not called.
[[nodiscard]] Call start_unary(Channel& channel, std::string_view method, std::string_view request,
                               const CallOptions& options,
                               Callback<void(Result<std::string>)> responded);

// Runs the channel's loop until the call ends. Must not be called from work that the loop runs.
Result<std::string> call_unary(Channel& channel, std::string_view method, std::string_view request,
                               const CallOptions& options);

}  // namespace quorate::grpc
