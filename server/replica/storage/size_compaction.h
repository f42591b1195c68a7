// The rule of --auto-compaction-mode=size. Pure, and without a memory of earlier compactions. So a
// restart, a new leader and a client's compaction need no special case.
//
//   A compaction is due once kFullShare of the quota is in use, and the history takes as much as is
//   still free. It drops the oldest kDroppedShare of the history's bytes.
//
//   live data   due at   in use afterwards
//        0%       75%        38%
//       50%       75%        63%
//       80%       90%        85%
//
// So each compaction adds at least half to the free space, and none runs for nothing.
//
// One revision may hold most of the history, as a large delete does. That is when people need
// `undo`. So a compaction that would keep less than half of its share stops before that revision.
// If that frees too little, none runs until a write waits.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "common/id.h"

namespace quorate::replica {

// Below the 80% from which `status` and the alerts warn.
inline constexpr double kFullShare = 0.75;
inline constexpr double kDroppedShare = 0.5;

// What the history gives way to.
enum class Limit : std::uint8_t { quota, memory, disk };

struct QuotaUse {
  std::int64_t quota_bytes = 0;
  std::int64_t used_bytes = 0;
  std::int64_t wanted_bytes = 0;  // by the first write that waits for space; 0: none waits

  [[nodiscard]] std::int64_t free_bytes() const { return quota_bytes - used_bytes - wanted_bytes; }
  [[nodiscard]] bool is_nearly_full() const;
};

// The bytes that a compaction would free, for each revision.
class HistorySizes {
 public:
  struct Cut {
    Revision at;
    std::int64_t freed_bytes = 0;
  };

  explicit HistorySizes(Revision newest) : newest_{newest} {}

  // `dropped_at`: the oldest revision at which a compaction frees these bytes. For the tombstones
  // of the newest revision, that is the next one.
  void add(Revision dropped_at, std::int64_t bytes);
  [[nodiscard]] Revision newest() const { return newest_; }
  [[nodiscard]] std::int64_t bytes() const { return bytes_; }
  // The last revision that frees less than this, and the first that frees enough. Either may be
  // late by a sixteenth of its age. Requires: 0 < bytes <= bytes().
  [[nodiscard]] std::pair<Cut, Cut> cuts_around(std::int64_t bytes) const;

 private:
  Revision newest_;
  std::map<Revision, std::int64_t> freed_;  // less than a thousand groups of revisions
  std::int64_t bytes_ = 0;
};

struct SizeDecision {
  std::optional<Revision> compact_at;
  // The first write that waits may exceed the quota. Only the newest revision's tombstones are in
  // its way, and no compaction can drop them before there is another revision.
  bool admits_one = false;
  // A write fails with NOSPACE if it costs this much or more, because it fits after no compaction.
  std::int64_t capacity_bytes = 0;
  bool is_mostly_live = false;  // live data takes half of the quota or more
};

// Requires: no compaction is running, and both arguments describe the same moment.
[[nodiscard]] SizeDecision decide_by_size(const QuotaUse& use, const HistorySizes& history);

}  // namespace quorate::replica
