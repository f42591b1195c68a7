// Serves the load generator's connections on one thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/bench/load/pipe.h"

namespace quorate::bench {

using Steady = std::chrono::steady_clock;

class Loop {
 public:
  explicit Loop(Restarts restarts = Restarts::unexpected);

  // `endpoints` is a list with commas. Successive connections go to its entries in turn.
  Pipe& connect(const std::string& endpoints, Listener& listener);
  [[nodiscard]] Restarts restarts() const { return restarts_; }
  Pipe& add(std::unique_ptr<Pipe> pipe);

  // Runs until `done` returns true or `deadline` passes. Calls `done` before each round of reads.
  void run_until(const std::function<bool()>& done,
                 std::optional<Steady::time_point> deadline = {});
  void run_for(Steady::duration time) {
    run_until([] { return false; }, Steady::now() + time);
  }

 private:
  Restarts restarts_;
  std::vector<std::unique_ptr<Pipe>> pipes_;
};

// Returns an entry of a list with commas. The list repeats after its end.
[[nodiscard]] std::string endpoint_at(const std::string& endpoints, std::size_t number);

// After catch_termination(), SIGTERM only makes is_terminated() true.
void catch_termination();
[[nodiscard]] bool is_terminated();

inline Steady::duration duration_of(double seconds) {
  return std::chrono::duration_cast<Steady::duration>(std::chrono::duration<double>{seconds});
}

// Requires: `sorted` is not empty.
inline double quantile(const std::vector<double>& sorted, double share) {
  return sorted[static_cast<std::size_t>(share * static_cast<double>(sorted.size() - 1))];
}

inline double seconds_since(Steady::time_point begin) {
  return std::chrono::duration<double>{Steady::now() - begin}.count();
}

}  // namespace quorate::bench
