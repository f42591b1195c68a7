// Opening a WAL must yield contents or an error, whatever bytes its files hold.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/rng.h"

namespace quorate::wal {

// How the fuzzer's input becomes files: as raw bytes of segments 1, 2, ..., or as groups with valid
// checksums and stamps, so that their records get parsed.
enum class FuzzInput : unsigned char { raw = 0, crafted = 1 };

// Each chunk is a file if `kind` is raw, or the records of one group if it is crafted.
std::string fuzz_input(FuzzInput kind, const std::vector<std::string>& chunks);

// Aborts if a property does not hold. A WAL that opens must open again with the same contents, can
// be dumped, and keeps what is appended. A WAL that is refused cannot be dumped either.
// Returns true if the WAL opens.
bool check_fuzz_input(std::string_view input);

// The chunks of a short random workload: `count` segments, or its groups of records.
std::vector<std::string> real_files(Rng rng, std::size_t count);
std::vector<std::string> real_records(Rng rng);

}  // namespace quorate::wal
