// The seeds of random tests. A failed check shows the seed and how to run it again.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <vector>

namespace quorate {

// A test's only seed, or the first of a series: 1, unless QUORATE_SEED names another.
inline std::uint64_t first_seed() {
  const char* given = std::getenv("QUORATE_SEED");
  return given == nullptr ? 1 : std::strtoull(given, nullptr, 10);
}

// 1 to `count`, or only the one that QUORATE_SEED names.
inline std::vector<std::uint64_t> test_seeds(std::uint64_t count) {
  if (std::getenv("QUORATE_SEED") != nullptr) return {first_seed()};
  std::vector<std::uint64_t> seeds;
  for (std::uint64_t seed = 1; seed <= count; ++seed) seeds.push_back(seed);
  return seeds;
}

}  // namespace quorate
