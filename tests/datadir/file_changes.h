// Intercepts the system calls with which this program and its libraries change files, so that a
// test can kill the process before any of these calls, or make the call fail.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>

namespace quorate::testing {

// Kills the process before the nth such call from now on; 0 = never.
void kill_before_change(std::uint64_t nth);

// Makes the nth such call from now on fail with EIO instead.
void fail_change(std::uint64_t nth);
// True until that call comes.
bool is_fault_ahead();

// The paths that fsync was called for since the previous call of this function.
std::set<std::filesystem::path> take_synced();

}  // namespace quorate::testing
