// Finds the revisions that have deleted a key, by watching its past.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ctl/browse/read/store.h"

namespace quorate::ctl::browse {

struct Deletions {
  std::vector<std::int64_t> revisions;  // ascending
  bool is_compacted = false;            // the history does not reach back to the first revision
};

// The deletions up to revision `last`. This is quick if the key has changed at that revision.
Result<Deletions> find_deletions(Store& store, const std::string& key, std::int64_t last);

}  // namespace quorate::ctl::browse
