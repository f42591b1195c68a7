// libFuzzer's entry point. The first byte of an input says which target gets the rest.
#include "tests/fuzz/peer_fuzz.h"

#include <array>
#include <cstddef>

#include "common/ensure.h"
#include "tests/fuzz/hostile_input.h"

extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, std::size_t size) {
  using namespace quorate::fuzz;
  static constexpr std::array<Feed, 4> kTargets{feed_stream, feed_peer_port, feed_peer_response,
                                                feed_peer_snapshot};
  if (size == 0) return 0;
  const std::string_view bytes{reinterpret_cast<const char*>(data), size};
  ENSURE(kTargets[data[0] % kTargets.size()](bytes.substr(1)));
  return 0;
}
