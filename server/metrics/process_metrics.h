// The process as the kernel sees it (process_*, os_fd_*) and as a Go program would describe itself
// (go_*), for dashboards and tests that expect the latter. Read anew at each scrape.
//
// A go_ metric shows the nearest equivalent: the heap for memory, threads for goroutines. There is
// no garbage collector, so its metrics are 0. The memory limit is the largest number, which means
// "none" in Go.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "server/metrics/registry.h"

namespace quorate::metrics {

void add_process(Registry& registry);

// What /proc/self/stat says (proc(5)).
struct ProcessStat {
  std::uint64_t cpu_ticks = 0;  // user and system
  std::uint64_t threads = 0;
  std::uint64_t start_ticks = 0;  // since the machine started
  std::uint64_t virtual_bytes = 0;
  std::uint64_t resident_pages = 0;
};
// Nothing if `text` has another form. The program's name may hold blanks and parentheses.
[[nodiscard]] std::optional<ProcessStat> parse_process_stat(std::string_view text);

// The bytes of the process's network namespace since it began, from /proc/self/net/netstat.
struct NetworkBytes {
  std::uint64_t received = 0;
  std::uint64_t sent = 0;
};
[[nodiscard]] std::optional<NetworkBytes> parse_netstat(std::string_view text);

}  // namespace quorate::metrics
