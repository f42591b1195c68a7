// The reports of `check perf` and `check datascale`.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/v3/client/put_load.h"

namespace quorate::ctl::v3 {

struct LoadReport {
  std::string text;  // whole lines
  bool is_pass = false;
};

// Passes if no put failed, the rate is above 90% of the target, no put took more than 0.5 s, and
// the standard deviation is at most 0.1 s.
[[nodiscard]] LoadReport perf_report(const LoadResult& result, std::int64_t puts_per_second);

// Passes if all puts succeeded. `grown_bytes` is the growth of the server's memory.
[[nodiscard]] LoadReport datascale_report(const LoadResult& result, double grown_bytes);

}  // namespace quorate::ctl::v3
