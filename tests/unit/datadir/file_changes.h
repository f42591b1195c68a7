// Intercepts the system calls with which this program and its libraries change files, so that a
// test can kill the process before any of these calls, or make the call fail.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string_view>

#include "common/function_ref.h"
#include "common/result.h"

namespace quorate::testing {

// Kills the process before the nth such call from now on; 0 = never.
void kill_before_change(std::uint64_t nth);

// Makes the nth such call from now on fail with EIO instead.
void fail_change(std::uint64_t nth);
// True until that call comes.
bool is_fault_ahead();

// The paths that fsync was called for since the previous call of this function.
std::set<std::filesystem::path> take_synced();

// Fails the first call, then the second, and so on: `for (FaultSweep sweep; sweep.next();)`. Here
// opens, reads and locks fail too, and a query of free space finds none. Only this thread's calls
// count. To save time, it skips SQLite's side files, and all but the first few reads and writes.
class FaultSweep {
 public:
  // The backend repeats a failed read, after a pause.
  enum class Reads : std::uint8_t { fail_once, keep_failing };
  explicit FaultSweep(Reads reads = Reads::fail_once) : reads_{reads} {}

  // False once a run has ended before its fault.
  bool next();
  // Checks that `work` succeeds if no call fails, and that an error names the cause.
  Status run(FunctionRef<Status()> work);
  // The name of the call that failed in the last run, if any.
  [[nodiscard]] std::string_view call() const { return call_; }

 private:
  Reads reads_;
  std::uint64_t nth_ = 0;
  std::string_view call_;
};

}  // namespace quorate::testing
