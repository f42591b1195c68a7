// GET /members/hashkv: the hash of this member's history, for the corruption check.
#pragma once

#include "server/net/http.h"
#include "server/peer/transport.h"

namespace quorate::peer {

[[nodiscard]] net::ResponderPtr open_hash(net::ExchangePtr exchange, Transport& transport);

}  // namespace quorate::peer
