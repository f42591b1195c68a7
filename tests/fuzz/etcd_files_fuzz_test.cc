// The fuzzer's properties over mutations of valid files, for everyday runs.
#include "tests/fuzz/etcd_files_fuzz.h"

#include <algorithm>
#include <cstdlib>
#include <string>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using quorate::fuzz::EtcdInput;

namespace {

void corrupt(std::string& bytes, Rng& rng) {
  if (bytes.empty()) return;
  const auto at = rng.below(bytes.size());
  const auto span = 1 + rng.below(std::min<std::uint64_t>(bytes.size() - at, 100));
  const auto kind = rng.below(8);
  if (kind == 0) {
    bytes.replace(at, span, span, rng.chance(1, 2) ? '\0' : '\xff');
  } else if (kind == 1) {
    bytes.erase(at, span);
  } else if (kind == 2) {
    bytes.insert(at, bytes.substr(rng.below(bytes.size()), span));
  } else {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << rng.below(8)));
  }
}

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

}  // namespace

TEST_CASE("corrupt files of etcd are read or refused, and never crash the reader") {
  const std::uint64_t rounds = setting("QUORATE_FUZZ_ROUNDS", 8000);
  const std::uint64_t seed = first_seed();
  MESSAGE("replay with: QUORATE_SEED=" << seed << " QUORATE_FUZZ_ROUNDS=" << rounds
                                       << " etcd_files_fuzz_test");
  Rng rng{seed};
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    const auto kind = static_cast<EtcdInput>(round % fuzz::kEtcdInputCount);
    std::string bytes = valid_input(kind, rng);
    const auto changes = rng.below(4);
    for (std::uint64_t n = 0; n < changes; ++n) corrupt(bytes, rng);
    const bool is_accepted = fuzz::check_etcd_files(static_cast<char>(kind) + bytes);
    if (changes == 0) REQUIRE(is_accepted);
  }
}

TEST_CASE("the seeds pass the checks of the libFuzzer target") {
  replay_seeds(fuzz::etcd_files_target());
}
