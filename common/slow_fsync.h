// When an fsync of the WAL is slow: for the server log, and for `status`.
#pragma once

#include <chrono>

namespace quorate {

// Also the limit of the alert QuorateDiskSlow.
inline constexpr std::chrono::milliseconds kFsyncTimeMax{500};

}  // namespace quorate
