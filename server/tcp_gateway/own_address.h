// Tells whether a connection would come back to the gateway itself.
#pragma once

#include "common/dial/socket_address.h"

namespace quorate::tcp_gateway {

// True if a connection to `target` reaches the socket that is bound to `listening`. A socket on
// 0.0.0.0 or :: is reached through every address of the machine.
[[nodiscard]] bool reaches(const dial::SocketAddress& target, const dial::SocketAddress& listening);

}  // namespace quorate::tcp_gateway
