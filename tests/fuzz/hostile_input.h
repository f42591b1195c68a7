// Random corruption to good inputs, from one seed.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/rng.h"

namespace quorate::fuzz {

// Returns one of the inputs with a few changes: flipped bits, extreme numbers, and parts that are
// erased, doubled or copied from another input.
std::string corrupted(const std::vector<std::string>& corpus, Rng& rng);

// Returns false if the input breaks a property that must hold for any bytes.
using Feed = std::function<bool(std::string_view bytes)>;

// Feeds each corpus input unchanged, then `rounds` corrupt inputs. A failing input is written to
// stderr in hex. QUORATE_SEED and QUORATE_FUZZ_ROUNDS override the seed and `rounds`; both are
// printed, so that a run can be repeated.
bool survives(const char* target, const std::vector<std::string>& corpus, const Feed& feed,
              int rounds);

}  // namespace quorate::fuzz
