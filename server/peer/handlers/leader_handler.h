// Serves the requests that followers forward to the leader: see leader_wire.h.
#pragma once

#include <string_view>

#include "server/net/http.h"
#include "server/peer/transport.h"

namespace quorate::peer {

[[nodiscard]] bool is_question(std::string_view path);
// Requires: is_question(path).
[[nodiscard]] net::ResponderPtr open_question(std::string_view path, net::ExchangePtr exchange,
                                              Transport& transport);

}  // namespace quorate::peer
