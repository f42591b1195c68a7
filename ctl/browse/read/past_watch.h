// Finds the changes of keys between two revisions, by watching their past.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ctl/browse/read/store.h"

namespace quorate::ctl::browse {

struct Past {
  std::vector<Change> changes;  // in the order in which they happened
  bool is_compacted = false;    // the history does not reach back to the first revision
  bool was_slow = false;        // etcd's watch had to prove by waiting that it had caught up
};

// The changes from revision `first` to `last`. Against etcd, this is quick only if one of the keys
// has changed at or after `last`. Requires: revision `last` exists.
Result<Past> watch_past(Store& store, const Scope& scope, std::int64_t first, std::int64_t last);

}  // namespace quorate::ctl::browse
