// A connected socket as a transport.
#pragma once

#include <boost/asio/generic/stream_protocol.hpp>

#include "server/net/transport.h"
#include "server/net/wire.h"

namespace quorate::net {

class Loop;
using StreamSocket = boost::asio::generic::stream_protocol::socket;

// A non-blocking TCP or unix socket. `wire` does the reads and writes on it.
std::unique_ptr<Transport> make_transport(StreamSocket socket, std::unique_ptr<Wire> wire,
                                          Loop& loop);

}  // namespace quorate::net
