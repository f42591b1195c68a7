// Short responses on the peer port, in etcd's format.
#pragma once

#include <string>

#include "server/net/http.h"
#include "server/peer/wire/peer_headers.h"

namespace quorate::peer {

[[nodiscard]] net::ResponderPtr open_refusal(net::ExchangePtr exchange, const Identity& me,
                                             const Refusal& refusal);

// These two respond at once. Requires: the caller has read the request.
void response_text(net::Exchange& exchange, int status, std::string text);
void respond(net::Exchange& exchange, const Identity& me, int status, std::string text = {});

}  // namespace quorate::peer
