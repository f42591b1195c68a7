// The command line of the small simulations: [--seed FIRST] [--seeds COUNT] [--trace].
#pragma once

#include <cinttypes>
#include <cstdio>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/unit/common/test_seed.h"

namespace quorate::sim {

// Calls `run` for each seed, until it throws std::runtime_error. Returns the exit status.
inline int run_seeds(int argc, char** argv, std::uint64_t seeds,
                     const std::function<void(std::uint64_t seed, bool traces)>& run) {
  const std::vector<std::string> words{argv + 1, argv + argc};
  std::uint64_t first = first_seed();
  bool traces = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == "--trace") {
      traces = true;
    } else if (i + 1 < words.size() && (words[i] == "--seed" || words[i] == "--seeds")) {
      std::uint64_t& number = words[i] == "--seed" ? first : seeds;
      number = std::stoull(words[++i]);
    } else {
      std::printf("usage: %s [--seed FIRST] [--seeds COUNT] [--trace]\n", argv[0]);
      return 2;
    }
  }
  std::printf("seeds %" PRIu64 " to %" PRIu64 "\n", first, first + seeds - 1);
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    try {
      run(seed, traces);
    } catch (const std::runtime_error& error) {
      std::printf("seed %" PRIu64 " failed: %s\nreplay: %s --seed %" PRIu64 " --seeds 1 --trace\n",
                  seed, error.what(), argv[0], seed);
      return 1;
    }
  }
  return 0;
}

}  // namespace quorate::sim
