// Where a cluster's members are, by the SRV records of a DNS domain (RFC 2782).
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/sys/event_loop.h"

namespace quorate::ctl {

// The members behind _etcd-client-ssl._tcp.DOMAIN as https:// and behind _etcd-client._tcp.DOMAIN
// as http:// endpoints; with a suffix, _etcd-client-ssl-SUFFIX and so on. An error when neither
// name exists: "dns lookup errors: E1 and E2", or when the DNS says nothing within `timeout`.
// Blocking: must not be called from within the loop's own work.
Result<std::vector<std::string>> discover_endpoints(EventLoop& loop, const std::string& domain,
                                                    const std::string& suffix,
                                                    std::chrono::nanoseconds timeout);

}  // namespace quorate::ctl
