// The differences between two sets of keys.
#pragma once

#include <cstdint>
#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/entry.h"
#include "ctl/shell/io/progress_line.h"

namespace quorate::ctl::browse {

// A key whose value or lease differs. At most one of the two entries is null.
struct Difference {
  const Entry* before = nullptr;
  const Entry* after = nullptr;

  [[nodiscard]] const std::string& key() const { return (before != nullptr ? before : after)->key; }
};

// Visits the differences in the order of the keys. `progress` counts the keys; a visit that prints
// must clear it. Requires: both sides have their values.
Status compare(Entries& before, Entries& after, ProgressLine& progress,
               FunctionRef<Status(const Difference&)> visit);

}  // namespace quorate::ctl::browse
