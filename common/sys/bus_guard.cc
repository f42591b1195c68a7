#include "common/sys/bus_guard.h"

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <sys/mman.h>
#include <unistd.h>

namespace quorate::bus_guard {
namespace {

struct Range {
  std::atomic<std::uintptr_t> begin{0};  // 0: free
  std::atomic<std::uintptr_t> end{0};
};

// Global, because a signal handler can reach only globals.
std::array<Range, 8> ranges;
struct sigaction previous_action;
std::atomic<std::uint64_t> pages_replaced{0};

bool is_guarded(std::uintptr_t address) {
  for (const Range& range : ranges) {
    const std::uintptr_t begin = range.begin;
    if (begin != 0 && address >= begin && address < range.end) return true;
  }
  return false;
}

// Calling mmap(2) in a signal handler is safe on Linux, where it is a plain system call. libwayland
// does the same for the memory of its clients.
void on_bus_error(int /*signal*/, siginfo_t* info, void* /*context*/) {
  const auto address = reinterpret_cast<std::uintptr_t>(info->si_addr);
  const auto page_bytes = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  void* const page = reinterpret_cast<void*>(address / page_bytes * page_bytes);
  if (is_guarded(address)) {
    ++pages_replaced;  // first, because another thread may read the zeros at once
    constexpr int kZeros = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
    if (::mmap(page, page_bytes, PROT_READ, kZeros, -1, 0) != MAP_FAILED) return;
  }
  ::sigaction(SIGBUS, &previous_action,
              nullptr);  // the fault repeats and goes to the previous handler
}

bool install() {
  struct sigaction action {};
  action.sa_sigaction = on_bus_error;
  action.sa_flags = SA_SIGINFO;
  return ::sigaction(SIGBUS, &action, &previous_action) == 0;
}

}  // namespace

void guard(const void* address, std::size_t size) {
  static const bool is_installed = install();
  if (!is_installed) return;
  const auto begin = reinterpret_cast<std::uintptr_t>(address);
  for (Range& range : ranges) {
    std::uintptr_t free = 0;
    if (!range.begin.compare_exchange_strong(free, begin)) continue;
    range.end = begin + size;
    return;
  }
}

// Unlike a load, an addition cannot overtake the caller's earlier reads of the map.
std::uint64_t failed_reads() {
  return pages_replaced.fetch_add(0);
}

void unguard(const void* address) {
  for (Range& range : ranges) {
    if (range.begin != reinterpret_cast<std::uintptr_t>(address)) continue;
    range.end = 0;
    range.begin = 0;
    return;
  }
}

}  // namespace quorate::bus_guard
