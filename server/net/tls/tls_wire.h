// TLS on a connected socket, on the server's side.
#pragma once

#include "server/net/wire.h"

struct ssl_ctx_st;

namespace quorate::net {

// `socket` never blocks, and outlives the wire.
[[nodiscard]] std::unique_ptr<Wire> make_tls_wire(int socket, ssl_ctx_st& context);

}  // namespace quorate::net
