// The responses that quoratectl gets. They are a part of the target `txn`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::fuzz {

// The first byte says whether the rest is gRPC over HTTP/2, a body of /v2/keys, or /metrics.
void check_response(std::string_view input);
std::vector<std::string> response_seeds();

}  // namespace quorate::fuzz
