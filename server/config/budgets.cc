#include "server/config/budgets.h"

#include <algorithm>

namespace quorate::config {

Budgets budgets_for(std::uint64_t memory_bytes, std::uint64_t request_bytes_max) {
  constexpr std::uint64_t kMiB = std::uint64_t{1} << 20;
  // With less, single entries would fill the budgets.
  const std::uint64_t memory = std::max(memory_bytes, 128 * kMiB);
  const auto share = [memory](std::uint64_t divisor, std::uint64_t most) {
    return std::min(memory / divisor, most);
  };
  // Uploads flow freely up to a quarter of this, and JSON is longer than the request in it.
  const std::uint64_t for_one_request = 8 * std::min(request_bytes_max, 256 * kMiB);
  // A few large writes must not hold up all other writes.
  const auto for_writes = [&](std::uint64_t divisor, std::uint64_t least, std::uint64_t most) {
    return std::min(std::max({memory / divisor, for_one_request / 2, least}), most);
  };
  return {.responses = std::max(share(4, 2048 * kMiB), for_one_request),
          .value_cache = share(32, 16 * kMiB),
          .proposals = for_writes(8, 32 * kMiB, 1024 * kMiB),
          .backlog = for_writes(16, share(8, 32 * kMiB), 256 * kMiB),
          .inflight = share(64, 64 * kMiB),
          .events = share(32, 16 * kMiB),
          // The backlog waits for the archive, and must fit.
          .archive = for_writes(8, 32 * kMiB, 128 * kMiB),
          // The member itself needs 64 MiB, and its clients keep a quarter.
          .index = (std::min(memory, kMiB << 30) - 64 * kMiB) / 4 * 3};
}

}  // namespace quorate::config
