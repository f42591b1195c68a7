// Reads a stream that may be compressed with gzip or zstd.
#pragma once

#include <string_view>

#include "common/function_ref.h"
#include "common/result.h"

namespace quorate::ctl::offline {

inline constexpr std::size_t kMagicBytes = 4;

// True if a stream that begins with these kMagicBytes is compressed, in any well-known format.
[[nodiscard]] bool is_compressed(std::string_view begin);

// Reads the descriptor to its end and passes the content to `sink`, unpacked if it is compressed.
// A compressed stream that is damaged or cut off is an error.
Status unpack(int descriptor, FunctionRef<Status(std::string_view)> sink);

}  // namespace quorate::ctl::offline
