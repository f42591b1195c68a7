// A copy of a cluster may write to the same history of a bucket for a minute, until one of the two
// notices the other. Their objects then overlap and differ, and must not be joined.
#pragma once

#include <optional>
#include <vector>

#include "server/backup/archive_reader.h"

namespace quorate::backup {

// The first revision at which a segment of the chain differs from another segment (see Selection).
// Reads only the segments that overlap, and each of them once. Requires: they have a source.
[[nodiscard]] Result<std::optional<Revision>> first_difference(const std::vector<Segment>& chain,
                                                               const std::vector<Segment>& rivals);

}  // namespace quorate::backup
