// The fuzzer's property over mutations of real logs, for everyday runs.
#include "tests/fuzz/wal_fuzz.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/fuzz/targets.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using namespace quorate::wal;

namespace {

void mutate(std::string& bytes, Rng& rng) {
  if (bytes.empty()) return;
  const auto at = rng.below(bytes.size());
  const auto span = 1 + rng.below(std::min<std::uint64_t>(bytes.size() - at, 600));
  switch (rng.below(6)) {
    case 0:
      bytes[at] = static_cast<char>(bytes[at] ^ (1 << rng.below(8)));
      break;
    case 1:
      bytes[at] = static_cast<char>(rng.chance(1, 2) ? 0xff : rng.next());
      break;
    case 2:
      bytes.replace(at, span, span, '\0');
      break;
    case 3:
      bytes.erase(at, span);
      break;
    case 4:
      bytes.insert(at, bytes.substr(rng.below(bytes.size()), span));
      break;
    default:
      // Whole sectors, exchanged or repeated.
      bytes.replace(at / 512 * 512, 512, bytes.substr(rng.below(bytes.size()) / 512 * 512, 512));
  }
}

}  // namespace

TEST_CASE("corrupt files of the log are read or refused, and never crash the reader") {
  const char* text = std::getenv("QUORATE_FUZZ_ROUNDS");
  const int rounds = text == nullptr ? 4000 : std::atoi(text);
  const std::uint64_t seed = first_seed();
  INFO("replay with: QUORATE_SEED=" << seed << " QUORATE_FUZZ_ROUNDS=" << rounds
                                    << " wal_fuzz_test");
  Rng rng{seed};
  std::vector<std::vector<std::string>> logs;
  for (int i = 0; i < 20; ++i) logs.push_back(real_files(rng.fork(), 3));
  for (int i = 0; i < rounds; ++i) {
    CAPTURE(i);
    const auto kind = rng.chance(1, 2) ? FuzzInput::raw : FuzzInput::crafted;
    auto chunks = kind == FuzzInput::raw ? logs[rng.below(logs.size())] : real_records(rng.fork());
    const auto mutations = rng.below(4);
    for (std::uint64_t m = 0; m < mutations; ++m) mutate(chunks[rng.below(chunks.size())], rng);
    const bool opens = check_fuzz_input(fuzz_input(kind, chunks));
    if (mutations == 0) REQUIRE(opens);
  }
}

TEST_CASE("the seeds pass the checks of the libFuzzer target") {
  replay_seeds(fuzz::wal_target());
}
