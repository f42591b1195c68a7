#include "server/backup/bucket/decisions.h"

#include <algorithm>
#include <tuple>

#include "server/backup/rotation.h"

namespace quorate::backup {

bool can_continue(std::optional<Index> spool_since, const Progress& progress) {
  return progress.end != Index{} && spool_since && *spool_since <= progress.clean;
}

MemberId choose_uploader(const std::vector<Note>& notes, const Progress& progress) {
  ENSURE(!notes.empty());
  // Without a leader nothing more is committed, and the member with the most entries saves them.
  const auto rank = [&](const Note& note) {
    return std::tuple{note.is_encrypting,
                      !note.is_failing,
                      note.is_continuous,
                      can_continue(note.spool_since, progress),
                      note.has_leader ? KnownStart::kNoEnd : note.applied,
                      note.is_leader,
                      note.member};
  };
  return std::ranges::max_element(notes, {}, rank)->member;
}

Progress after_gap(Progress progress, Index spool_since, const Point& state) {
  const bool reaches_snapshot = progress.snapshot && progress.snapshot->end.index >= spool_since;
  const Point& begin = reaches_snapshot ? progress.snapshot->end : state;
  progress.since = progress.end = progress.clean = begin.index;
  progress.revision = begin.revision;
  return progress;
}

Expired expired(const std::vector<Stored>& snapshots, const Retention& retention, Clock::Wall now) {
  Expired found;
  Rotation rotation{retention.count};
  bool is_window_covered = false;
  for (auto each = snapshots.rbegin(); each != snapshots.rend(); ++each) {
    if (!is_window_covered && rotation.keeps(each->trigger)) {
      found.changes_end = each->end.index;
      is_window_covered = retention.age_max.count() > 0 &&
                          std::min(each->age, now - each->end.time) > retention.age_max;
    } else {
      found.snapshots.push_back(*each);
    }
  }
  return found;
}

}  // namespace quorate::backup
