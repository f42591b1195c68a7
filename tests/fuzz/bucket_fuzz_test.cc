// The fuzzer's properties over mutations of valid inputs, for everyday runs.
#include "tests/fuzz/bucket_fuzz.h"

#include <array>
#include <cstdlib>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/fuzz/targets.h"
#include "tests/unit/common/test_seed.h"

using namespace quorate;
using quorate::fuzz::BucketInput;

namespace {

void mutate_input(std::string& bytes, Rng& rng) {
  constexpr std::array kMarks{"<",  ">",    "</",  "/>",        "\"", "=",    "<!--", "-->", "<?",
                              "?>", "&#0;", "&#x", "<![CDATA[", "\n", "\r\n", "%",    ":",   "-"};
  if (bytes.empty()) return;
  const auto at = rng.below(bytes.size());
  const auto span = 1 + rng.below(40);
  const auto kind = rng.below(6);
  if (kind == 0) {
    bytes.resize(at);
  } else if (kind == 1) {
    bytes.erase(at, span);
  } else if (kind == 2) {
    bytes.insert(at, bytes.substr(rng.below(bytes.size()), span));
  } else if (kind == 3) {
    bytes.insert(at, kMarks[rng.below(kMarks.size())]);
  } else {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << rng.below(8)));
  }
}

std::uint64_t number_in(const char* name, std::uint64_t otherwise) {
  const char* const text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

}  // namespace

TEST_CASE("corrupt responses, settings and backups are read or refused, and leak no secret") {
  const std::uint64_t rounds = number_in("QUORATE_FUZZ_ROUNDS", 12000);
  const std::uint64_t seed = first_seed();
  MESSAGE("replay with: QUORATE_SEED=" << seed << " QUORATE_FUZZ_ROUNDS=" << rounds
                                       << " bucket_fuzz_test");
  Rng rng{seed};
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    const auto kind = static_cast<BucketInput>(round % fuzz::kBucketInputCount);
    std::string bytes = valid_input(kind, rng);
    const auto changes = rng.below(4);
    for (std::uint64_t n = 0; n < changes; ++n) mutate_input(bytes, rng);
    const bool is_accepted = fuzz::check_bucket_input(static_cast<char>(kind) + bytes);
    if (changes == 0) REQUIRE(is_accepted);
  }
}

TEST_CASE("the seeds pass the checks of the libFuzzer target") {
  replay_seeds(fuzz::bucket_target());
}

TEST_CASE("the name of an object may have the clock's earliest second") {
  const std::string name = "snapshots/0000000000000009-4-16770921T001243.500000000Z-5-gap-0.db.zst";
  CHECK(fuzz::check_bucket_input(static_cast<char>(BucketInput::name) + name));
}
