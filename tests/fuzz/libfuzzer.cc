// libFuzzer's entry points for the target that the macro QUORATE_FUZZ_TARGET names.
#include <cstdlib>
#include <fstream>

#include "common/ensure.h"
#include "tests/fuzz/targets.h"

namespace {

const quorate::fuzz::Target& fuzzed_target() {
  static const auto target = quorate::fuzz::QUORATE_FUZZ_TARGET();
  return target;
}

}  // namespace

// Writes the seeds to the directory QUORATE_FUZZ_SEEDS, before libFuzzer reads its corpus.
extern "C" int LLVMFuzzerInitialize(int*, char***) {
  const auto& seeds = fuzzed_target().seeds;
  const char* const directory = std::getenv("QUORATE_FUZZ_SEEDS");
  for (std::size_t i = 0; directory != nullptr && i < seeds.size(); ++i) {
    std::ofstream file{directory + ("/seed-" + std::to_string(i))};
    ENSURE(file << seeds[i] << std::flush);
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, std::size_t size) {
  fuzzed_target().check({reinterpret_cast<const char*>(data), size});
  return 0;
}
