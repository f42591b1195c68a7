// Routes the requests of other members: /raft, its streams and snapshots, the requests for the
// leader, hashes and positions. Passes all other paths of the peer port to `others`.
#pragma once

#include "server/net/http.h"
#include "server/peer/transport.h"

namespace quorate::peer {

// Thread: main. Outlives its connections.
class RaftHandlers final : public net::Application {
 public:
  RaftHandlers(Transport& transport, net::Application& others)
      : transport_{transport}, others_{others} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;

 private:
  [[nodiscard]] net::ResponderPtr open_position(const net::RequestHead& head,
                                                net::ExchangePtr exchange) const;
  [[nodiscard]] net::ResponderPtr open_stream(const net::RequestHead& head,
                                              net::ExchangePtr exchange);
  [[nodiscard]] net::ResponderPtr open_post(const net::RequestHead& head,
                                            net::ExchangePtr exchange);
  [[nodiscard]] std::optional<Refusal> check(const net::RequestHead& head) const;

  Transport& transport_;
  net::Application& others_;
};

}  // namespace quorate::peer
