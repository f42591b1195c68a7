// Finds out whether a member is current: it has every write that was acknowledged before now.
//
// A linearizable read proves that. A status cannot: a member that has just been cut off still names
// its leader. The read needs no permission that a snapshot does not need.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

struct Freshness {
  std::string endpoint;
  bool is_connected = false;  // to a member, and not to a peer port or a web server
  std::optional<pb::StatusResponse> status{};
  std::optional<Status> read{};  // none while the probe runs

  [[nodiscard]] bool is_corrupt() const;
  [[nodiscard]] bool is_current() const { return read && *read && !is_corrupt(); }
  // Such as "it has no leader". Requires: the probe has ended, and the member is not current.
  [[nodiscard]] std::string problem() const;
};

// Probes the client's only endpoint. Does not wait for an election.
[[nodiscard]] Freshness probe_freshness(Client& client, std::chrono::nanoseconds timeout);

// Probes all endpoints at once. If one is current, the others have only the dial timeout.
Outcome<std::vector<Freshness>> probe_freshness(EventLoop& loop, const ClientConfig& config,
                                                std::chrono::nanoseconds timeout,
                                                const std::function<bool()>& is_stopped);

}  // namespace quorate::ctl::v3
