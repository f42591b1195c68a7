// Who uploads, where the changes go on after a gap, and what retention deletes. Pure.
//
// Every member spools every change, and the members choose one uploader from their notes. They need
// not agree: two uploaders write overlapping objects of the same entries, which costs only money.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "server/backup/bucket/note.h"

namespace quorate::backup {

// True if a spool with the entries behind `spool_since` goes on where the bucket ends.
[[nodiscard]] bool can_continue(std::optional<Index> spool_since, const Progress& progress);

// Normally the leader. Another member stands in if the leader lacks changes or cannot reach the
// store. A member without recipients never uploads for one that has some.
// All releases must choose alike, or two members could wait for each other.
// Requires: there is a note.
[[nodiscard]] MemberId choose_uploader(const std::vector<Note>& notes, const Progress& progress);

// The objects of one history, each kind in the order of its names.
struct Listing {
  std::vector<Stored> snapshots;
  std::vector<Stored> changes;
};

// The progress with which a member begins anew if no spool goes on where the bucket ends: at the
// newest snapshot if the member's spool reaches back to it, and otherwise at the member's state.
[[nodiscard]] Progress after_gap(Progress progress, Index spool_since, const Point& state);

struct Retention {
  std::uint64_t count = 0;
  std::chrono::nanoseconds age_max{};  // 0: no limit
};

struct Expired {
  std::vector<Stored> snapshots;
  Index changes_end;  // no kept snapshot needs the changes that end here or earlier
};

// The newest snapshot always stays. So does the newest one that is older than `age_max`, because
// the first moments within that age are restored from it. The order is that of the log, and a
// snapshot is old only if the store's clock and `now` both say so.
[[nodiscard]] Expired expired(const std::vector<Stored>& snapshots, const Retention& retention,
                              Clock::Wall now);

}  // namespace quorate::backup
