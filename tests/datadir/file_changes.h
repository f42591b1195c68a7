// The system calls by which this program changes files, its libraries' included. The process can be
// killed before any of them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>

namespace quorate::testing {

// Before the nth one from now on; 0 = never.
void kill_before_change(std::uint64_t nth);

// What fsync was called for since the last time.
std::set<std::filesystem::path> take_synced();

}  // namespace quorate::testing
