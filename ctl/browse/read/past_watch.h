// Finds the changes of keys between two revisions, by watching their past.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ctl/browse/read/cursor.h"
#include "ctl/browse/read/store.h"

namespace quorate::ctl::browse {

enum class ChangeKind : std::uint8_t { created, changed, deleted };
[[nodiscard]] ChangeKind kind_of(const mvccpb::Event& event);
[[nodiscard]] const char* name_of(ChangeKind kind);

struct Change {
  std::int64_t revision = 0;
  ChangeKind kind = ChangeKind::changed;
  std::string key;
};

struct Past {
  std::vector<Change> changes;  // in the order in which they happened
  bool is_compacted = false;    // the history does not reach back to the first revision
};

// The changes from revision `first` to `last`. This is quick if one of the keys has changed at or
// after `last`. Requires: revision `last` exists.
Result<Past> watch_past(Store& store, const Scope& scope, std::int64_t first, std::int64_t last);

}  // namespace quorate::ctl::browse
