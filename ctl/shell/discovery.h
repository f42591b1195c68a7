// Finds a cluster's members in the SRV records of a DNS domain (RFC 2782).
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/sys/event_loop.h"

namespace quorate::ctl {

// Returns the hosts of _etcd-client-ssl._tcp.DOMAIN as https:// endpoints and those of
// _etcd-client._tcp.DOMAIN as http:// endpoints. With a suffix, the names are
// _etcd-client-ssl-SUFFIX and so on. Fails with "dns lookup errors: E1 and E2" if neither name
// exists. Also fails if the DNS does not respond within `timeout`.
// Blocking: must not be called from a callback of the loop.
Result<std::vector<std::string>> discover_endpoints(EventLoop& loop, const std::string& domain,
                                                    const std::string& suffix,
                                                    std::chrono::nanoseconds timeout);

}  // namespace quorate::ctl
