// Chooses the snapshot and the part of an archive that give a wanted state.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "server/backup/catalog.h"

namespace quorate::backup {

// Without a revision and a time, the newest state is wanted. At most one of the two is set.
struct Wanted {
  std::optional<Revision> revision{};  // the state right after the change that made it
  std::optional<Clock::Wall> time{};
  std::string history{};     // its id, or the beginning of its id; empty: any
  bool ignores_gap = false;  // an earlier state will do if the wanted one is lost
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

// Checks the hash of the snapshot that it chooses, and falls back on an older one if that fails.
// Errors say what the directory holds instead, and how to get it.
[[nodiscard]] Result<RestorePlan> plan_restore(Catalog catalog, const Wanted& wanted);

}  // namespace quorate::backup
