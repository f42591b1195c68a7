// Serves /members, /members/condition, /members/readiness, /version and /raft/probing on the peer
// port. A joining member asks for the member list and the version before it takes part.
#pragma once

#include <string_view>

#include "common/clock.h"
#include "server/net/http.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {

// The responses of /members/readiness, for another member's /readyz?include=peers.
inline constexpr std::string_view kMemberUnfit = "unfit";  // it starts, stops, or has a bad disk
inline constexpr std::string_view kMemberHeld = "held";    // it has not passed that probe yet
inline constexpr std::string_view kMemberReady = "ready";

// Thread: main. Outlives the connections.
class PeerHandlers final : public net::Application {
 public:
  PeerHandlers(const Services& services, const Clock& clock) : services_{services}, clock_{clock} {}

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;

 private:
  const Services& services_;
  const Clock& clock_;
};

}  // namespace quorate::v3
