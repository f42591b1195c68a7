// One HTTP GET, such as for /metrics, on the port that also serves gRPC.
#pragma once

#include <string>

#include "common/dial/tls.h"
#include "common/result.h"
#include "common/sys/event_loop.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Returns the body of a response with status 200. parse_endpoint() reads `endpoint`; `wants_tls`
// applies if the endpoint has no scheme. Blocking.
Result<std::string> http_get(EventLoop& loop, const std::string& endpoint,
                             const std::string& target, const dial::TlsSettings& tls,
                             bool wants_tls, Deadline deadline);

}  // namespace quorate::ctl::v3
