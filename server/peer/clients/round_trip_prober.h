// Probes a member periodically for its round-trip time and its clock. Leases and alarms depend on
// good clocks.
#pragma once

#include <chrono>
#include <optional>

#include "server/peer/base/addresses.h"

namespace quorate::peer {

// Thread: that of its peer.
class RoundTripProber {
 public:
  RoundTripProber(const Context& context, MemberId peer, Addresses& addresses);

  // Of the last probe; nothing if that probe failed.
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
  bool was_said_ = false;  // the failure has been logged
  bool is_drift_said_ = false;
};

}  // namespace quorate::peer
