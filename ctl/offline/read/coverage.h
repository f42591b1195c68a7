// How complete a list of changes is.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::ctl::offline {

// The backups may lack changes behind the revision `after`.
struct PastGap {
  std::int64_t after = 0;
  std::int64_t last = 0;  // 0: nothing can be read behind the gap
  std::string why;
};

struct Coverage {
  bool is_compacted = false;  // a compaction has removed any older changes
  bool has_more = false;      // older changes are beyond the limit
  // Only backups have these.
  std::vector<PastGap> gaps{};     // the oldest first
  std::int64_t last_revision = 0;  // of the backups; 0: they reach the end of the span
};

}  // namespace quorate::ctl::offline
