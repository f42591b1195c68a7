// When compaction by size drops history. The server applies the rule, and `undo` must not set it
// off against the revision that it restores.
#pragma once

namespace quorate {

// No compaction is due for the quota before this share of it is in use. It is below the 80% from
// which `status` and the alerts warn.
inline constexpr double kFullShare = 0.75;
// The same for the disk, and for the memory.
inline constexpr double kFullDiskShare = 0.5;
// Deleted values stay until later puts have taken this share of the space that was left. It follows
// from the rule in server/replica/space/recent_puts.h.
inline constexpr double kSparedShare = 1.0 / 3;

}  // namespace quorate
