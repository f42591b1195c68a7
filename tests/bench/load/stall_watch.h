// Measures the machine's own stalls, such as a virtual CPU that its host does not run. Each CPU
// gets an idle thread that only watches the clock. A stall is the time by which such a thread wakes
// late, without the time that it waits for other threads: those may be the server's.
#pragma once

#include <atomic>
#include <cstddef>
#include <stop_token>
#include <thread>
#include <vector>

namespace quorate::bench {

class StallWatch {
 public:
  StallWatch();

  // The seconds of the longest stall since the last call. It may be up to 5 ms too short.
  double take_longest() { return longest_.exchange(0); }

 private:
  void watch(const std::stop_token& stop, std::size_t cpu);

  std::atomic<double> longest_{0};
  std::vector<std::jthread> threads_;  // last: they stop before `longest_` is destroyed
};

}  // namespace quorate::bench
