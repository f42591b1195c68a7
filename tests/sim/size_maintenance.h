// Simulates the scheduler of compaction, vacuum and repack, beside compaction by size.
#pragma once

#include <cstdint>

namespace quorate::sim {

// Throws std::runtime_error if a check fails.
void simulate_maintenance(std::uint64_t seed, bool traces);

}  // namespace quorate::sim
