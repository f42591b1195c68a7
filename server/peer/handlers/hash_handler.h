// GET /members/hashkv: the checksum of this member's history, for those who compare.
#pragma once

#include "server/net/http.h"
#include "server/peer/transport.h"

namespace quorate::peer {

[[nodiscard]] net::ResponderPtr open_hash(net::ExchangePtr exchange, Transport& transport);

}  // namespace quorate::peer
