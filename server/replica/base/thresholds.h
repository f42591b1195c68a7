// The amounts at which the rules for space change. A simulation scales them to its small stores.
#pragma once

#include <cstdint>

#include "common/full_disk.h"

namespace quorate::replica {

struct SpaceThresholds {
  // A disk with less space for puts counts as full.
  std::int64_t put_bytes_min = kDiskSpaceMin;
  // A history of this size yields to any disk, however large. See space/size_compaction.h.
  std::int64_t disk_floor_bytes_max = 128'000'000;
  // A write is small if it costs less than this.
  std::int64_t small_write_bytes = 16 << 10;
  // The first write in the queue lets this many bytes of small writes pass. Without a limit, they
  // could take all the space that a compaction frees for it.
  std::int64_t passing_bytes_max = 1'000'000;
  // member/reserve has space for tombstones of this size.
  std::int64_t small_delete_bytes = 200'000;
};

}  // namespace quorate::replica
