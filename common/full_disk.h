// When a member's disk counts as full: for the server, and for `status`.
#pragma once

namespace quorate {

// With fewer free bytes beyond the reserve, most puts would be refused.
inline constexpr unsigned kDiskSpaceMin = 1'000'000;

}  // namespace quorate
