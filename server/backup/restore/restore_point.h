// The name of one exact state in the backups. Restores with the same point give identical data,
// whatever the backups have gained in between.
//
//   <history>-<base>-<index>       the state after the log entry `index`
//   <history>-<base>-r<revision>   the state right after the entry that made this revision
//
// A revision alone is not enough: leases, users, roles and v2 keys change without one. The second
// form exists because the archive does not record the log index of a revision.
//
// `base` is the log index of the snapshot that the restore starts from. Another snapshot would give
// the same keys, but perhaps another v2 index: the archive leaves out the changes of members.
#pragma once

#include <string>
#include <string_view>

#include "server/backup/restore/restore_plan.h"

namespace quorate::backup {

[[nodiscard]] std::string point_of(const RestorePlan& plan);
// The point of the span's last state. Requires: the span is one of this history.
[[nodiscard]] std::string point_of(const History& history, const Span& span);

[[nodiscard]] Result<Wanted> parse_point(std::string_view text);

}  // namespace quorate::backup
