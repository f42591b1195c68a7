// Limits what a connection sends or reads in one event of its loop. A socket holds megabytes, and
// every other request would wait while they are encrypted and copied. So a connection gives way
// when its slice is spent, and goes on after all other events that are ready.
//
// With a fixed slice, a busy loop would starve a bulk transfer: if the other events take 25 ms,
// 256 KiB at a time are 10 MB/s. So after giving way, a connection may work for about half as long
// as it has waited. It may spread those bytes over several events, for as long as it has waited.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>

namespace quorate {

// Thread: that of its connection.
class TransferSlice {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  static constexpr std::size_t kBytesMin = std::size_t{256} << 10;
  // However long the loop has stood still, a heartbeat waits for no more than this.
  static constexpr std::size_t kBytesMax = std::size_t{16} << 20;

  // Call once in each event, before the first transfer.
  void begin(Instant now = std::chrono::steady_clock::now()) {
    if (gave_way_) {
      const auto waited = now - *gave_way_;
      gave_way_.reset();
      left_ = static_cast<std::size_t>(waited / (2 * kTimePerByte));
      expiry_ = now + waited;
    }
    left_ = now < expiry_ ? std::clamp(left_, kBytesMin, kBytesMax) : kBytesMin;
  }
  [[nodiscard]] std::size_t left() const { return left_; }
  void spend(std::size_t bytes) { left_ -= std::min(bytes, left_); }
  // Call when the connection could go on, but waits for the loop.
  void give_way(Instant now = std::chrono::steady_clock::now()) { gave_way_ = now; }

 private:
  static constexpr std::chrono::nanoseconds kTimePerByte{1};  // with TLS (measured)

  std::size_t left_ = kBytesMin;
  Instant expiry_;  // of the part of `left_` above kBytesMin
  std::optional<Instant> gave_way_;
};

}  // namespace quorate
