// Short answers on the peer port, in the form of etcd's.
#pragma once

#include <string>

#include "server/net/http.h"
#include "server/peer/wire/peer_headers.h"

namespace quorate::peer {

[[nodiscard]] net::ResponderPtr open_refusal(net::ExchangePtr exchange, const Identity& me,
                                             const Refusal& refusal);

// At once, for a caller that has read the request.
void response_text(net::Exchange& exchange, int status, std::string text);
void respond(net::Exchange& exchange, const Identity& me, int status, std::string text = {});

}  // namespace quorate::peer
