// Gathers what a corrupt member still knows of itself.
#pragma once

#include "server/bootstrap/repair/assessment.h"
#include "server/config/config.h"
#include "server/datadir/layout.h"

namespace quorate::repair {

[[nodiscard]] bool has_space_for_copy(const datadir::Layout& place);

// What the flags, the disk and the names of the files tell. Opens neither the WAL nor the backend.
[[nodiscard]] Facts outer_facts(const config::Config& config, const datadir::Layout& place);

// Adds the identity and the other members, from the parts of the WAL and the backend that are still
// readable. Requires: the member has stopped.
void add_salvaged(const datadir::Layout& place, Facts& facts);

// A restored member looks like any other once it has heard of a leader. The file member/restored
// remembers the restore until the member serves.
[[nodiscard]] Status mark_restored(const datadir::Layout& place);
void unmark_restored(const datadir::Layout& place);

// True unless the WAL lies in the plain directory member/wal.
[[nodiscard]] bool has_log_apart(const datadir::Layout& place);

}  // namespace quorate::repair
