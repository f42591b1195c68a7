#include "tests/bench/load/stall_watch.h"

#include <chrono>
#include <fstream>
#include <sched.h>

#include "tests/bench/load/loop.h"

namespace quorate::bench {
namespace {

constexpr std::chrono::milliseconds kPeriod{5};

// The time that this thread has waited for a CPU (the kernel's scheduler/sched-stats.rst).
double queued_seconds(std::ifstream& schedstat) {
  double running = 0;
  double queued = 0;
  if (!(schedstat.seekg(0) >> running >> queued))
    give_up("cannot read /proc/thread-self/schedstat");
  return queued / 1e9;
}

}  // namespace

StallWatch::StallWatch() {
  cpu_set_t allowed{};
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) give_up("sched_getaffinity failed");
  for (std::size_t cpu = 0; cpu < CPU_SETSIZE; ++cpu) {
    if (!CPU_ISSET(cpu, &allowed)) continue;
    threads_.emplace_back([this, cpu](const std::stop_token& stop) { watch(stop, cpu); });
  }
}

void StallWatch::watch(const std::stop_token& stop, std::size_t cpu) {
  cpu_set_t one{};
  CPU_SET(cpu, &one);
  if (::sched_setaffinity(0, sizeof one, &one) != 0) give_up("sched_setaffinity failed");
  std::ifstream schedstat{"/proc/thread-self/schedstat"};
  while (!stop.stop_requested()) {
    const double queued = queued_seconds(schedstat);
    const auto due = Steady::now() + kPeriod;
    std::this_thread::sleep_until(due);
    const double late = seconds_since(due);
    const double stall = late - (queued_seconds(schedstat) - queued);
    double longest = longest_;
    while (stall > longest && !longest_.compare_exchange_weak(longest, stall)) {
    }
  }
}

}  // namespace quorate::bench
