// Chooses the snapshot and the part of an archive that give a wanted state.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/backup/catalog.h"

namespace quorate::backup {

// At most one of `revision` and `time` is set. With neither, the newest state is wanted.
struct Wanted {
  std::optional<Revision> revision{};  // the state right after this revision was written
  std::optional<Clock::Wall> time{};
  std::string history{};     // the history's id, or a prefix of it; empty: any
  bool ignores_gap = false;  // accept an earlier state if the wanted one is lost
};

struct RestorePlan {
  SnapshotInfo base;
  std::vector<Segment> segments;
  // The block that ends here is the last one to read. For a wanted revision, that block may hold
  // later revisions than this point's.
  Point end;
  bool stops_at_revision = false;
  std::vector<std::string> warnings{};  // sentences
};

// Checks the hash of the chosen snapshot, and falls back on an older snapshot if the check fails.
// An error says which state the directory holds instead, and how to restore that state.
[[nodiscard]] Result<RestorePlan> plan_restore(const Catalog& catalog, const Wanted& wanted);

}  // namespace quorate::backup
