// One snapshot on its way to or from a member, as the metrics show it. It counts as under way while
// this exists, and as failed unless succeed() is called.
#pragma once

#include <chrono>
#include <cstdint>

#include "common/id.h"
#include "server/metrics/network_metrics.h"

namespace quorate::peer {

class TransferCount {
 public:
  enum class Direction : std::uint8_t { send, receive };

  TransferCount(metrics::Network& metrics, Direction direction, MemberId peer);
  ~TransferCount();
  TransferCount(const TransferCount&) = delete;
  TransferCount& operator=(const TransferCount&) = delete;

  void succeed() { has_succeeded_ = true; }

 private:
  metrics::Network::Snapshots& metrics_;
  MemberId peer_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  bool has_succeeded_ = false;
};

}  // namespace quorate::peer
