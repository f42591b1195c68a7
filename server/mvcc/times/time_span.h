// Consecutive revisions that were made in one second.
#pragma once

#include <chrono>
#include <optional>

#include "common/id.h"

namespace quorate::mvcc {

using Second = std::chrono::sys_seconds;

// A stored span with `first` = -`last` is a mark: `last` was made in that second or before. Earlier
// releases skip it.
struct TimeSpan {
  Revision first;
  Revision last;
  Second second;

  friend bool operator==(const TimeSpan&, const TimeSpan&) = default;
};

// With a second, it stores a span in the place of one with the same `first`. Without, it deletes
// the spans that begin from `first` to `last`.
struct TimeChange {
  Revision first;
  Revision last;
  std::optional<Second> second;

  friend bool operator==(const TimeChange&, const TimeChange&) = default;
};

}  // namespace quorate::mvcc
