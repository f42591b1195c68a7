// What a look into the spool (spool.h) has shown.
#pragma once

#include <cstdint>
#include <optional>

#include "common/id.h"

namespace quorate::backup {

struct SpoolState {
  std::optional<Index> since{};  // the spool has every entry behind this one; nothing: it is empty
  std::uint64_t bytes = 0;       // of the changes
  Index clean{};                 // the entries from the given index up to here changed nothing
  bool has_changes = false;      // behind `clean`, perhaps behind a gap
};

}  // namespace quorate::backup
