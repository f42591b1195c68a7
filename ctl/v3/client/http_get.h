// One page over HTTP, from the port that also speaks gRPC: a server's metrics.
#pragma once

#include <string>

#include "common/dial/tls.h"
#include "common/result.h"
#include "common/sys/event_loop.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// The body of an answer 200. `endpoint` as parse_endpoint reads it; `wants_tls` decides where it
// does not say. Blocking.
Result<std::string> http_get(EventLoop& loop, const std::string& endpoint,
                             const std::string& target, const dial::TlsSettings& tls,
                             bool wants_tls, Deadline deadline);

}  // namespace quorate::ctl::v3
