// Asks a member from time to time how it is: how long an answer takes, and what time it has. Leases
// and alarms are only as good as the clocks.
#pragma once

#include <chrono>
#include <optional>

#include "server/peer/addresses.h"

namespace quorate::peer {

// Thread: that of its peer.
class Prober {
 public:
  Prober(const Context& context, MemberId peer, Addresses& addresses);

  // Of the last answer; nothing when the last question had none.
  [[nodiscard]] std::optional<std::chrono::nanoseconds> round_trip() const { return round_trip_; }

 private:
  void probe();
  void responded(EventLoop::Instant begun, const Result<http::Response>& response);
  void compare_clocks(std::string_view reply);

  const Context& context_;
  MemberId peer_;
  Addresses& addresses_;
  Timer timer_;
  std::optional<http::Fetch> fetch_;
  std::optional<std::chrono::nanoseconds> round_trip_;
  bool was_said_ = false;  // that it does not answer
  bool is_drift_said_ = false;
};

}  // namespace quorate::peer
