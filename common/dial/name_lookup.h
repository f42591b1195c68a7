// Resolves host names without blocking the event loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/dial/socket_address.h"
#include "common/sys/blocking_call.h"
#include "common/sys/event_loop.h"

namespace quorate::dial {

using Addresses = std::vector<SocketAddress>;

// Asks the system (getaddrinfo: /etc/hosts, the DNS), which may take half a minute to learn that a
// name server is silent. `done` is called from the loop, with at least one address, in the order in
// which the system would try them. An error reads "lookup db1: name or service not known".
// Destroying the call gives up.
using NameLookup = BlockingCall<Addresses>;
[[nodiscard]] std::unique_ptr<NameLookup> look_up(EventLoop& loop, std::string host,
                                                  std::string port,
                                                  Callback<void(Result<Addresses>)> done);

// Parses a numeric `host` and `port` without a lookup. Fails if either is a name.
[[nodiscard]] Result<Addresses> parse_address(const std::string& host, const std::string& port);

}  // namespace quorate::dial
