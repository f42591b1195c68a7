// Chooses the snapshot and the part of an archive that give a wanted state.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/backup/restore/catalog.h"

namespace quorate::backup {

// Where a time lies in the Raft log (archive_times.h). By default, the times alone decide.
struct TimePlace {
  static constexpr Index kNoEnd{UINT64_MAX};

  // The state of that time is the one after an entry from `earliest` to `latest`.
  Index earliest{};
  Index latest{};
  Index first_pass = kNoEnd;  // the entry before the first later time
  Index last_base = kNoEnd;   // a snapshot behind this entry is too late, whatever its label says
  std::string readings{};     // names the possible states, if there are several
  bool has_points = false;    // they have the same revision, so `readings` has restore points
  // False if only ordinary differences of clocks part the readings. Then the earliest one counts.
  bool is_unknown = false;
};

// At most one of `revision`, `time` and `index` is set. With none, the newest state is wanted.
struct Wanted {
  std::optional<Revision> revision{};  // the state right after this revision was written
  std::optional<Clock::Wall> time{};
  std::string history{};     // the history's id, or a prefix of it; empty: any
  bool ignores_gap = false;  // accept an earlier state if the wanted one is lost
  // Only a restore point sets these (restore_point.h).
  std::optional<Index> base{};   // the index of the snapshot to start from
  std::optional<Index> index{};  // the state after this log entry
  // `time` is the end of a whole second, and backups that end within that second reach it.
  bool is_whole_second = false;
  bool needs_only_keys = false;          // two states of one revision are the same
  Clock::Wall now = Clock::Wall::max();  // by the reader's clock
  // Of `time`. For a bucket, the caller must find it, because the catalog has only some objects.
  TimePlace place{};
  // For messages, because commands differ in their flags.
  std::string revision_flag = "revision";
  std::string gap_advice = "; --ignore-gap restores it";  // ends the error about a lost state
  bool warns_of_later_changes = true;

  [[nodiscard]] bool is_newest() const { return !revision && !time && !index; }
};

struct RestorePlan {
  SnapshotInfo base;
  std::vector<Segment> segments;
  // The block that ends here is the last one to read. For a wanted revision, that block may hold
  // later revisions than this point's.
  Point end;
  bool stops_at_revision = false;
  bool drops_entries = false;           // that block has other changes before the next revision
  std::vector<std::string> warnings{};  // messages; they name all that is newer (left_out.h)
  Revision compacted{};                 // by the changes up to `end`; 0 if they have no compaction
  std::string time_warning{};  // also in `warnings`: why the wanted time may have had a later state
};

// The positions of the snapshots from which the wanted state may be reached, the first choice
// first. `snapshots` are in the order of the log.
[[nodiscard]] std::vector<std::size_t> choose_bases(const std::vector<Point>& snapshots,
                                                    const Wanted& wanted);

// Checks the hash of the chosen snapshot, and falls back on an older snapshot if the check fails.
// An error says which state the directory holds instead, and how to restore that state.
[[nodiscard]] Result<RestorePlan> plan_restore(const Catalog& catalog, const Wanted& wanted);

// The error if no snapshot in `place` can lead to the state of a restore point.
[[nodiscard]] Error base_is_gone(const std::string& place);

}  // namespace quorate::backup
