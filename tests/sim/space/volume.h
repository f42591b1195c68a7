// The file system of a simulated member, as numbers. It holds the backend and other programs'
// files.
#pragma once

#include <algorithm>
#include <cstdint>

#include "server/replica/space/quota.h"

namespace quorate::sim {

struct Volume {
  std::int64_t size_bytes = std::int64_t{1} << 30;
  std::int64_t reserve_bytes = 0;
  std::int64_t other_bytes = 0;  // of other programs

  // The size that the backend can reach without the reserve.
  [[nodiscard]] std::int64_t limit_bytes() const {
    return size_bytes - other_bytes - reserve_bytes;
  }

  [[nodiscard]] replica::DiskReading read(std::int64_t backend_bytes) const {
    const std::int64_t free = limit_bytes() - backend_bytes;
    return {.put_bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(free, 0)),
            .backend_bytes = free,
            .limit_bytes = limit_bytes(),
            .capacity_bytes = limit_bytes() + reserve_bytes,
            .file_system_bytes = size_bytes};
  }
};

}  // namespace quorate::sim
