// POST /raft and /raft/batch: messages that were too large for a stream, or had no stream.
#pragma once

#include "server/net/http.h"
#include "server/peer/transport.h"

namespace quorate::peer {

[[nodiscard]] net::ResponderPtr open_message(const net::RequestHead& head,
                                             net::ExchangePtr exchange, Transport& transport);

}  // namespace quorate::peer
