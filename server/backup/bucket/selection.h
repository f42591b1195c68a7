// The states that a history in a bucket restores, and the objects that a restore must download.
// Pure: it goes by the names. restore_plan.h then decides by the content.
#pragma once

#include <optional>
#include <vector>

#include "server/backup/bucket/decisions.h"
#include "server/backup/restore/restore_plan.h"

namespace quorate::backup {

// Times after `now` are from a wrong clock.
[[nodiscard]] std::vector<Span> spans_of(const Listing& listing,
                                         Clock::Wall now = Clock::Wall::max());
// The objects of changes in the order of the log, across gaps. Leaves out those that add no entry.
[[nodiscard]] std::vector<Stored> changes_in_order(std::vector<Stored> changes);

struct Selection {
  Stored snapshot;
  // Each begins no later than the one before it ends, except for a last one behind a gap.
  std::vector<Stored> changes;
  // Other objects with some of the same entries. They differ if two clusters have written them.
  std::vector<Stored> rivals{};
};

// Nothing if no snapshot is early enough.
[[nodiscard]] std::optional<Selection> select_objects(const Listing& listing, const Wanted& wanted);

}  // namespace quorate::backup
